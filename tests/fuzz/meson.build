# Fuzz targets. In every build they are programs that run stored inputs (replay.c), which is the suite
# fuzz; with -Dlibfuzzer=true, as tests/fuzz/run builds them, they are libFuzzer's.
fuzz_main = get_option('libfuzzer') ? [] : files('replay.c')
fuzz_link = get_option('libfuzzer') ? ['-fsanitize=fuzzer'] : []

relay_settings = static_library('fuzz_relay_settings', 'relay_settings.c',
  c_args: console_args, dependencies: common_io)

# In a fuzzed store the clock is simulated, PINs are compared without hashing, and an exit is a
# finding. The store's link leads into the target.
wrap_store = []
foreach name : ['clock_wall_ms', 'clock_monotonic_ms', 'pin_hash', 'pin_check', '_Exit']
  wrap_store += '-Wl,--wrap=' + name
endforeach
wrap_link = ['-Wl,--wrap=link_client_send', '-Wl,--wrap=link_client_restart']
wrap_relay = wrap_link
foreach name : ['link_context_create', 'link_context_destroy', 'link_server_create',
    'link_server_destroy', 'link_server_endpoint', 'link_server_forget', 'link_server_send',
    'link_server_send_to', 'link_client_create', 'link_client_destroy']
  wrap_relay += '-Wl,--wrap=' + name
endforeach

# Inputs that once made a target fail, as files in found/.
found = {
  'api': [
    'api-plain-text-page', # the target took it for a broken answer
  ],
  'entry': [
    'entry-tag-0', # accepted, though no other reader of protobuf takes it
    'entry-packed-numbers', # a discount's shares by line were refused where they came packed
  ],
  'link': [
    'link-receipt-of-no-entry', # the agent ended, and would have at each start
    'link-grant-to-nobody', # it was left alone, and the journal's proof missed it
    'link-grant-out-of-time', # HQ could not book the store's entry about it
  ],
}

hq_schemas = custom_target('hq_schemas', output: 'hq_schemas.c',
  command: [make_routes, 'schemas', '@OUTPUT@'], depend_files: routes_inputs)

# name: [further sources, dependency, libraries, link arguments]
foreach name, parts : {
  'envelope': [[], common_io, [], []],
  'entry': [[], common_io, [], []],
  'ingest': [['messages.c'], [hq_core, common_io], [], []],
  'rules': [[], common_io, [], []],
  'form': [files('../../crm/io/page/common/form.c'), common_io, [], []],
  'member_code': [[], common_io, [], []],
  'validator': [[hq_schemas], common_call, [], []],
  'export': [[], common_import, [], []],
  'bill': [[], common_formats, [], []],
  'callback': [[crm_gateways, crm_providers], crm_gateways_need, [],
    ['-Wl,--wrap=signature_is_valid', '-Wl,--wrap=signature_decrypt',
     '-Wl,--wrap=wechat_v2_is_signed']],
  'config': [[], store_io, [relay_settings], []],
  'api': [['fuzz_store.c', 'scratch.c'], store_io, [store_enrolment], wrap_store],
  'link': [['fuzz_store.c', 'scratch.c', 'messages.c'], store_io, [store_enrolment],
    wrap_store + wrap_link],
  'relay': [['fuzz_region.c', 'relay_links.c', 'scratch.c', 'messages.c'], relay_io, [], wrap_relay],
}
  program = executable('fuzz_' + name, 'fuzz_@0@.c'.format(name), parts[0], fuzz_main,
    dependencies: parts[1], link_with: parts[2], link_args: fuzz_link + parts[3])
  if not get_option('libfuzzer')
    inputs = files('corpus' / name + '.ar')
    foreach input : found.get(name, [])
      inputs += files('found' / input)
    endforeach
    # meson sets MALLOC_PERTURB_, which makes glibc fill each block that it allocates. The reader of rule
    # files reserves 64 MiB for each input and uses little of it, so the replay would take 400 times as long.
    env = name == 'rules' ? {'MALLOC_PERTURB_': '0'} : {}
    test('fuzz_' + name, program, args: inputs, env: env, suite: 'fuzz', protocol: 'tap', timeout: 60)
  endif
endforeach
