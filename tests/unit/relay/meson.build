test('relay_core',
  executable('test_relay_core', 'test_relay_core.c', 'relay_fixture.c',
    dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_fairness',
  executable('test_relay_fairness', 'test_relay_fairness.c', 'relay_fixture.c',
    dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_wants',
  executable('test_relay_wants', 'test_relay_wants.c', 'relay_fixture.c',
    dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_region',
  executable('test_region', 'test_region.c', dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_tickets',
  executable('test_tickets', 'test_tickets.c', dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_spool',
  executable('test_spool', 'test_spool.c', dependencies: [relay_core, relay_spool, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
test('relay_clones',
  executable('test_clones', 'test_clones.c', dependencies: [relay_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
