test('providers',
  executable('test_providers', 'test_providers.c', crm_providers, dependencies: [common_client, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)

test('wechat_v2',
  executable('test_wechat_v2', 'test_wechat_v2.c', crm_gateways, crm_providers,
    dependencies: [crm_gateways_need, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)

# For the integration test of the calls about agreements.
executable('call-gateway', 'call_gateway.c', crm_gateways, crm_providers, dependencies: crm_gateways_need)
test('renewal',
  executable('test_renewal', 'test_renewal.c', link_with: crm_core_lib, dependencies: [common_core, cmocka]),
  suite: 'unit', protocol: 'tap', env: test_env)
