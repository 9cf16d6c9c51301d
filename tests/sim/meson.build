sim_lib = static_library('sim',
  files('box.c', 'box_down.c', 'box_link.c', 'box_load.c', 'box_own.c', 'box_past.c', 'box_turn.c',
    'box_write.c', 'dice.c', 'disk.c', 'fault.c', 'fault_books.c', 'fault_lives.c', 'heap.c',
    'hq.c', 'hq_answers.c', 'hq_decide.c', 'hq_facts.c', 'hq_group.c', 'hq_holdings.c', 'hq_late.c',
    'hq_link.c', 'hq_lives.c', 'hq_locate.c', 'hq_op.c', 'hq_read.c', 'hq_repair.c', 'hq_send.c',
    'hq_wants.c', 'hq_write.c', 'marks.c', 'net.c', 'oracle.c', 'oracle_books.c', 'oracle_value.c',
    'order.c', 'plants.c', 'rest.c', 'setup.c', 'station.c', 'station_link.c', 'station_step.c',
    'fault_set_back.c', 'hq_mend.c', 'hq_redo.c', 'oracle_set_back.c', 'tills.c', 'world.c',
    'box_next.c', 'box_run.c', 'fault_twins.c', 'oracle_twins.c', 'station_twins.c'),
  dependencies: [agent_core, relay_core, hq_core])
sim = declare_dependency(link_with: sim_lib, dependencies: [agent_core, relay_core, hq_core])

executable('trib-sim', 'main.c', dependencies: sim)

# Under sanitizers a chain takes much longer.
n_seeds = get_option('b_sanitize') == 'none' ? '1000' : '300'
test('sim_seeds',
  executable('test_sim_seeds', 'test_seeds.c', dependencies: [sim, cmocka]),
  args: n_seeds, suite: 'sim', protocol: 'tap', env: test_env, timeout: 300)
test('sim_scenes',
  executable('test_sim_scenes', 'test_scenes.c', 'scene.c', dependencies: [sim, cmocka]),
  suite: 'sim', protocol: 'tap', env: test_env)
