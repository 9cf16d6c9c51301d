# Prometheus for a chain: HQ and the relays. HQ reports on every store, so stores need not be reachable.
#
# On the machine itself /metrics needs no token. Other machines reach it at `metrics_listen` of hq.conf and
# relay.conf, with the token in DATA/metrics.token, which gives access to nothing else. Copy that token to the
# path in credentials_file.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - tributary.rules.yml

scrape_configs:
  - job_name: tributary-hq
    static_configs:
      - targets: ['127.0.0.1:7403']

  - job_name: tributary-relay
    static_configs:
      - targets: ['relay-1.example:5614']
        labels: {region: '1'}
    authorization:
      credentials_file: /etc/prometheus/tributary-relay-1.token

  # A store's own metrics, if its host is reachable: how long its tills' calls took. lan_listen
  # serves them, always with TLS; ca_file is a copy of the host's DATA/tls.crt, or of
  # DATA/ca.crt if the host serves the counter there.
  # - job_name: tributary-store
  #   scheme: https
  #   static_configs:
  #     - targets: ['192.168.1.5:7312']
  #   tls_config:
  #     ca_file: /etc/prometheus/tributary-0101.crt
  #   authorization:
  #     credentials_file: /etc/prometheus/tributary-0101.token
