if get_option('b_sanitize') == 'none'
  test('purity', files('check'),
    args: [' '.join(cc.cmd_array()), files('allowed'), common_core_lib, agent_core_lib, relay_core_lib,
           hq_core_lib, crm_core_lib, proto_lib],
    suite: 'purity', protocol: 'tap')
endif
