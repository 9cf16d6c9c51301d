# /etc/patroni/config.yml, on hq1 and hq2. `configure files` fills in the words between @ signs.
# After a change, run on both machines: systemctl reload patroni

# Debian's scripts take PostgreSQL's version and the cluster's name from the scope.
scope: @VERSION@-main
name: @NAME@

# Do not change this to etcd3. With that API, Debian 12's Patroni can take the lead back after it was frozen, and the
# commits of the new primary are then lost.
etcd:
  hosts: @HQ1@:2379,@HQ2@:2379,@HQ3@:2379
  protocol: https
  cacert: /etc/patroni/tls.crt
  cert: /etc/patroni/tls.crt
  key: /etc/patroni/tls.key

restapi:
  listen: @OWN@:8008
  connect_address: @OWN@:8008
  certfile: /etc/patroni/tls.crt
  keyfile: /etc/patroni/tls.key
  cafile: /etc/patroni/tls.crt
  verify_client: required

ctl:
  cacert: /etc/patroni/tls.crt
  certfile: /etc/patroni/tls.crt
  keyfile: /etc/patroni/tls.key

# Only hq1 has this section, so hq2 can never begin with an empty database. Patroni copies it to etcd at its first
# start. From then on, change these settings with: patronictl -c /etc/patroni/config.yml edit-config
bootstrap:
  dcs:
    # The replica is promoted about 20 seconds after the primary has failed.
    ttl: 20
    loop_wait: 2
    retry_timeout: 5
    # Commits wait for the replica, and only a replica that has all of them is promoted. While the replica is away,
    # the primary continues alone. Do not set synchronous_mode_strict: with two servers, a failover would stop HQ.
    synchronous_mode: true
    # Without etcd, the primary continues for as long as it reaches the replica's Patroni.
    failsafe_mode: true
    # The slot of trib-backup, which Patroni provides on each new primary.
    slots:
      trib_backup:
        type: physical
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        # trib-backup continues from the WAL that the new primary has kept as a replica.
        wal_keep_size: 2GB
        # A replica or a backup that stays away must not fill the disk.
        max_slot_wal_keep_size: 20GB
        # Two trib-hq and two trib-crm connect.
        max_connections: 200
# End of the section for hq1.

postgresql:
  listen: '*:5432'
  connect_address: @OWN@:5432
  use_unix_socket: true
  data_dir: /var/lib/postgresql/@VERSION@/main
  config_dir: /etc/postgresql/@VERSION@/main
  bin_dir: /usr/lib/postgresql/@VERSION@/bin
  pgpass: /var/lib/postgresql/patroni.pgpass
  create_replica_methods:
    - pg_clonecluster
  pg_clonecluster:
    command: /usr/share/patroni/pg_clonecluster_patroni
  authentication:
    superuser:
      username: postgres
      password: '@POSTGRES_PASSWORD@'
      sslmode: verify-ca
      sslrootcert: /etc/patroni/tls.crt
    replication:
      username: replicator
      password: '@REPLICATOR_PASSWORD@'
      sslmode: verify-ca
      sslrootcert: /etc/patroni/tls.crt
  parameters:
    unix_socket_directories: /var/run/postgresql
    ssl: 'on'
    ssl_cert_file: /etc/patroni/tls.crt
    ssl_key_file: /etc/patroni/tls.key
  # Patroni writes pg_hba.conf from this list. Add your logins for reports here.
  pg_hba:
    - local all,replication all peer
    - hostssl all,replication all @HQ1@/32 scram-sha-256
    - hostssl all,replication all @HQ2@/32 scram-sha-256
    - hostssl tributary,replication trib_backup @HQ3@/32 scram-sha-256
