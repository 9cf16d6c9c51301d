wants_fixture = declare_dependency(
  link_with: static_library('wants_fixture', 'wants_fixture.c', 'refold_fixture.c', dependencies: [hq_core, cmocka]),
  dependencies: [hq_core, cmocka])

foreach name : ['card_change', 'clock_vote', 'incarnation_end', 'refill', 'refold', 'refold_moves', 'revival',
    'pause_change', 'reward', 'succession', 'tiers', 'wants', 'wants_faults', 'wants_order',
    'wants_receipt']
  test(name,
    executable('test_' + name, 'test_@0@.c'.format(name), dependencies: wants_fixture),
    suite: 'unit', protocol: 'tap', env: test_env)
endforeach

ingest_fixture = declare_dependency(
  link_with: static_library('ingest_fixture', 'ingest_fixture.c', dependencies: [hq_core, cmocka]),
  dependencies: [hq_core, cmocka])

foreach name : ['cells', 'ingest', 'ingest_apart', 'ingest_refunds', 'ingest_rules',
    'ingest_transit', 'recovery']
  test(name,
    executable('test_' + name, 'test_@0@.c'.format(name), dependencies: ingest_fixture),
    suite: 'unit', protocol: 'tap', env: test_env)
endforeach

test('totp',
  executable('test_totp', 'test_totp.c', hq_totp, dependencies: [hq_core, sodium, gnutls, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)

salon_fixture = declare_dependency(
  link_with: static_library('salon_fixture', 'salon_fixture.c', 'case_table.c', dependencies: [hq_core, till_fixture]),
  dependencies: [hq_core, till_fixture])

foreach name : ['debts', 'package_cancel', 'payout', 'payout_received', 'services', 'write_off']
  test('cases_' + name,
    executable('test_cases_' + name, 'test_cases_@0@.c'.format(name), dependencies: salon_fixture),
    suite: 'cases', protocol: 'tap', env: test_env)
endforeach
