trib_proxy = executable('trib-proxy',
  'trial/proxy/main.c', 'trial/proxy/control.c', 'trial/proxy/flow.c', 'trial/proxy/link.c', 'trial/proxy/proxy.c',
  dependencies: ev, include_directories: root_inc)

postgres_clock = shared_module('postgres-clock', 'trial/chain/postgres_clock.c', name_prefix: '',
  override_options: ['b_sanitize=none'])

zlib = dependency('zlib')
trib_replay = executable('trib-replay',
  'trial/replay/main.c', 'trial/replay/http.c', 'trial/replay/queue.c', 'trial/replay/report.c', 'trial/replay/rows.c',
  'trial/replay/run.c', 'trial/replay/stores.c', 'trial/replay/till.c', '../common/io/csv.c',
  dependencies: [ev, curl, jansson, zlib], include_directories: root_inc)

if get_option('tests')
  executable('till-example', 'examples/tills/till.c', dependencies: [curl, jansson])
endif

examples = get_option('datadir') / 'doc/tributary/examples'
install_data('examples/prometheus/prometheus.yml', 'examples/prometheus/tributary.rules.yml',
  install_dir: examples / 'prometheus')
install_data('examples/grafana/tributary.json', install_dir: examples / 'grafana')
install_data('examples/bills/acquirer.json', install_dir: examples / 'bills')
install_data('examples/vouchers/kingdee-jdy.json', 'examples/vouchers/yonyou-u8.json',
  install_dir: examples / 'vouchers')
install_data('examples/rules/example.json', install_dir: examples / 'rules')
install_subdir('examples/crm', install_dir: examples)
install_data('examples/failover/etcd', 'examples/failover/keepalived.conf', 'examples/failover/patroni.yml',
  install_dir: examples / 'failover')
install_data('examples/failover/configure', install_dir: examples / 'failover', install_mode: 'rwxr-xr-x')

subdir('system/completion')
subdir('system/systemd')
subdir('system/alerts')
subdir('system/backup')
subdir('system/hosted')
subdir('system/upgrade')
if get_option('b_sanitize') == 'none'
  subdir('system/man')
endif
