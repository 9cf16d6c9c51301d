store_enrolment = static_library('store_enrolment', 'enrolment.c', dependencies: store_io)

# For integration tests that run trib-store without HQ and relay.
executable('make-enrolment', 'make_enrolment.c', link_with: store_enrolment,
  dependencies: store_io)

# The agents of made-up later releases. The linker takes their schema in place of the library's.
foreach n : ['1', '2']
  executable('trib-store-ahead-' + n, 'next_schema.c', store_schema, c_args: '-DRELEASES_AHEAD=' + n,
    objects: trib_store.extract_objects('main.c'), dependencies: store_io)
endforeach

# For integration tests, to be preloaded.
shared_module('quota', 'quota.c', name_prefix: '')

store_fixture = static_library('store_fixture', 'store_fixture.c', 'days.c', 'grant_fixture.c',
  dependencies: [store_io, cmocka])
foreach name : ['agent_cancel', 'agent_clock', 'agent_close', 'agent_code', 'agent_day', 'agent_disk',
    'agent_gate', 'agent_link', 'agent_return', 'agent_till', 'agent_wants', 'fingerprint',
    'journal', 'member', 'pin', 'history', 'rate', 'seal_verify', 'discovery',
    'store_health', 'holdings_run', 'queue', 'payment', 'online_order']
  test('store_' + name,
    executable('test_store_' + name, 'test_@0@.c'.format(name), link_with: store_fixture,
      dependencies: [store_io, cmocka]),
    suite: 'unit', protocol: 'tap', env: test_env)
endforeach
