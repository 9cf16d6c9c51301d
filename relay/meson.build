relay_core_lib = static_library('tribrelaycore', files(
    'core/clones.c',
    'core/commit.c',
    'core/credit.c',
    'core/effect.c',
    'core/hq_side.c',
    'core/inbound.c',
    'core/item_age.c',
    'core/pruning.c',
    'core/region.c',
    'core/relay.c',
    'core/store_side.c',
    'core/sweep.c',
    'core/table.c',
    'core/tickets.c',
    'core/work.c',
  ),
  dependencies: common_core)
relay_core = declare_dependency(link_with: relay_core_lib, dependencies: common_core)

# Each line of the schema as a C string, without its comments.
relay_schema = []
foreach name : ['schema']
  relay_schema += custom_target('relay_' + name, input: 'io/spool' / name + '.sql',
    output: 'relay_' + name + '.inc', capture: true,
    command: ['sed', '-e', 's/ *--.*//', '-e', 's/.*/"& "/', '@INPUT@'])
endforeach

relay_spool_lib = static_library('tribrelayspool', 'io/spool/region_rows.c', 'io/spool/spool.c',
  'io/spool/spool_copy.c', 'io/spool/spool_stream.c', relay_schema,
  dependencies: [relay_core, common_io])
relay_spool = declare_dependency(link_with: relay_spool_lib, dependencies: [relay_core, common_io])

relay_io_lib = static_library('tribrelay', files(
    'io/alarms.c',
    'io/copier.c',
    'io/daemon_metrics.c',
    'io/directory.c',
    'io/doctor.c',
    'io/duplicate_connections.c',
    'io/enroll_relay.c',
    'io/hand_back.c',
    'io/health_page.c',
    'io/holders.c',
    'io/hq_messages.c',
    'io/identity.c',
    'io/outgoing.c',
    'io/peers.c',
    'io/pruner.c',
    'io/region_count.c',
    'io/region_days.c',
    'io/region_page.c',
    'io/region_run.c',
    'io/region_today.c',
    'io/relayd.c',
    'io/roster.c',
    'io/sessions.c',
    'io/settings.c',
    'io/step.c',
    'io/store_messages.c',
    'io/wants.c',
  ),
  c_args: console_args, dependencies: [relay_core, relay_spool, common_io])
relay_io = declare_dependency(link_with: relay_io_lib,
  dependencies: [relay_core, relay_spool, common_io])

trib_relay = executable('trib-relay', 'main.c', dependencies: relay_io, install: true)
