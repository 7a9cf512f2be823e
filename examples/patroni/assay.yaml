# Three PostgreSQL servers under Patroni, which keeps the leader's lease in etcd:
#
#   assay run -f assay.yaml --nemesis partition:one:leader --setting async
#
# On Debian: apt-get install patroni python3-etcd postgresql etcd-server
#
# The setting sync holds under that fault, but a hunt can break it. When a paused leader of Patroni 3.0.2 resumes,
# it may renew the leader key with an unconditional put (_update_leader in dcs/etcd3.py). Its successor then demotes
# itself, and pg_rewind discards the successor's commits. This example has no watchdog. Later versions compare the
# key first: https://github.com/patroni/patroni/pull/2693
name: patroni
driver:
  postgres: {isolation: serializable}

roles:
  pg:
    count: 3
    after: etcd
    image: {packages: [patroni, postgresql-*]}
    user: postgres
    data: /var/lib/postgresql/data
    ports: [5432, 8008]
    command: patroni /etc/patroni.yml
    # If a partition interrupts pg_rewind, it can wait on a dead connection until TCP's keepalive, by default for two
    # hours. With a shorter one it fails, and Patroni retries it or copies the leader's data.
    env: {PGSERVICEFILE: /etc/pg_service.conf, PGSERVICE: assay}
    files:
      /etc/pg_service.conf: |
        [assay]
        keepalives_idle=5
        keepalives_interval=2
        tcp_user_timeout=15000
      /etc/patroni.yml: |
        scope: assay
        name: {{name}}
        restapi: {listen: "0.0.0.0:8008", connect_address: "{{ip}}:8008"}
        etcd3: {hosts: "{{ip "etcd"}}:2379"}
        watchdog: {mode: "off"}
        bootstrap:
          dcs:
            ttl: 20
            loop_wait: 2
            retry_timeout: 5
            synchronous_mode: {{sync}}
            synchronous_mode_strict: {{sync}}
            postgresql:
              use_pg_rewind: true
              parameters: {shared_buffers: 16MB, wal_log_hints: "on", unix_socket_directories: /tmp, recovery_init_sync_method: syncfs}
          initdb: [{locale: C}, {wal-segsize: "1"}, no-sync]
        postgresql:
          listen: 0.0.0.0:5432
          connect_address: {{ip}}:5432
          data_dir: /var/lib/postgresql/data/pg
          remove_data_directory_on_rewind_failure: true
          pgpass: /tmp/pgpass
          pg_hba: [local all all trust, host all all all trust, host replication all all trust]
          authentication:
            superuser: {username: postgres}
            replication: {username: replicator}
  etcd:
    clients: false
    image: {programs: [etcd]}
    ports: [2379]
    data: /data
    command: etcd --data-dir /data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{ip}}:2379

actions:
  switchover:
    target: follower
    do:
      - {http: 'POST /failover {"candidate": "{{target}}"}', port: 8008}

# After a crash between the creation of this lock file and its first write, PostgreSQL deliberately waits for an operator.
not-sites: [postmaster.pid]

workload: txn-append
rate: 50
op-timeout: 3s
recover-within: 60s
promises: [strict-serializable, no-lost-write, recovers]

# Each setting overrides the keys above. The last is the default.
settings:
  async: {vars: {sync: "false"}} # a failover loses the commits that the new leader had not received
  sync: {vars: {sync: "true"}}
