unit_io_env = test_env + {'TRIB_SOURCE_ROOT': meson.project_source_root()}

# By the first word of a test's name.
fixtures = {
  'http': ['http_fixture.c'],
  'link': ['link_fixture.c'],
  'envelope': ['envelope_samples.c'],
  'payload': ['envelope_samples.c'],
}
libraries = {'member_code': common_formats, 'validator': common_call,
  'sandbox': [common_sandbox, common_formats, dependency('libseccomp')]}
foreach name : [
  'config',
  'doctor',
  'doctor_clocks',
  'enroll',
  'envelope',
  'fault',
  'http_limits',
  'http_listen',
  'http_origin',
  'http_server',
  'http_tls',
  'json_body',
  'keys',
  'link',
  'link_flow',
  'payload',
  'member_code',
  'metrics',
  'offer_words',
  'rule_changes',
  'rules_json',
  'sandbox',
  'service',
  'time_zone',
  'tls_cert',
  'upgrade_request',
  'upgrade_status',
  'validator',
  'wal_vfs',
  'watermark',
  'worker',
]
  fixture = fixtures.get(name.split('_')[0], [])
  test(name,
    executable('test_' + name, 'test_@0@.c'.format(name), fixture,
      dependencies: [libraries.get(name, common_io), cmocka]),
    suite: ['unit', 'io'], protocol: 'tap', env: unit_io_env, timeout: 60)
endforeach
