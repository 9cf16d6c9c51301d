test('providers',
  executable('test_providers', 'test_providers.c', crm_providers, dependencies: [common_client, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
