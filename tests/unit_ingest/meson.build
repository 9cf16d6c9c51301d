ingest_fixture = declare_dependency(
  link_with: static_library('ingest_fixture', 'ingest_fixture.c', dependencies: [hq_core, cmocka]),
  dependencies: [hq_core, cmocka])

foreach name : ['cells', 'ingest', 'ingest_apart', 'ingest_refunds', 'ingest_rules',
    'ingest_transit', 'mend']
  test(name,
    executable('test_' + name, 'test_@0@.c'.format(name), dependencies: ingest_fixture),
    suite: 'unit', protocol: 'tap', env: test_env)
endforeach
