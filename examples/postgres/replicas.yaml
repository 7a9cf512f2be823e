# PostgreSQL with two asynchronous streaming replicas, and a failover as an operator action.
#
#   assay run -f replicas.yaml --setting replica-reads --claims strict-snapshot-isolation
#   assay run -f replicas.yaml --nemesis action:promote
#
# In the first command, read-only transactions on replicas miss acknowledged commits. In the second, a replica
# becomes the primary, and all nodes recover and converge. The notes on versions in assay.yaml apply here too.
name: postgres-replicas
driver: postgres

releases: a version of Debian's postgresql-N, such as 15
options:
  max_wal_size: {doc: the log's size that starts a checkpoint, values: 2MB}
  apply_delay: how long a replica waits before it applies a commit, such as 100ms
vars:
  max_wal_size: 1GB
  apply_delay: "0"
  # Replicas follow whichever node is the primary. A power loss resets no connection, so without
  # keepalives a replica could wait for hours.
  primary: >-
    host=db0,db1,db2 target_session_attrs=primary connect_timeout=2
    keepalives_idle=2 keepalives_interval=2 keepalives_count=3

roles:
  db:
    count: 3
    sequential: true
    # To use a registry image instead, replace the next line with
    #   image: postgres:{{or release "15"}}
    image: {programs: [/usr/lib/postgresql/*/bin/*, rm], paths: [/usr/share/postgresql, /usr/lib/postgresql/*/lib/plpgsql.so, /usr/lib/postgresql/*/lib/dict_snowball.so, /usr/lib/postgresql/*/lib/libpqwalreceiver.so], packages: [postgresql-*, postgresql-client-*], version: "{{release}}"}
    user: postgres
    stop-signal: SIGINT
    data: /var/lib/postgresql/data
    env: {PGDATA: /var/lib/postgresql/data/pg}
    init: "{{if index}}/copy-primary{{else}}initdb --locale=C --wal-segsize=1 --no-sync{{end}}"
    command: >-
      postgres -h * -k '' -c hba_file=/etc/pg_hba.conf -c recovery_init_sync_method=syncfs
      -c wal_keep_size=256MB -c wal_retrieve_retry_interval=200ms
      -c max_wal_size={{max_wal_size}} -c recovery_min_apply_delay={{apply_delay}}
    variants:
      # After a failover, a node may have data that the new primary lacks, so it starts from a new copy.
      rejoin: {entrypoint: [/copy-primary]}
    files:
      /etc/pg_hba.conf: |
        host all all all trust
        host replication all all trust
      /copy-primary: |
        #!/bin/sh -e
        rm -rf "$PGDATA"
        pg_basebackup -d '{{primary}}' -D "$PGDATA" --write-recovery-conf --checkpoint=fast
        exec "$@"

actions:
  promote:
    doc: stop the other nodes, promote a replica, and let the others follow it
    target: follower
    do:
      - {stop: true, on: others}
      - {query: SELECT pg_promote(), expect: ^t$}
      - {start: rejoin, on: others}

# After a crash between the creation of this lock file and its first write, the server deliberately waits for an operator.
not-sites: [postmaster.pid]

# The server survives the crash of a backend, so only its log shows one.
log-never: 'was terminated by signal 11'
log-expect: ['started streaming WAL', 'selected new timeline ID']

settings:
  replica-reads:
    # A replica rejects the level serializable.
    driver: {postgres: {isolation: repeatable-read, reads: own}}
    promises:
      - {claim: parallel-snapshot-isolation, except: action}
      - {claim: no-lost-write, except: action}
      - converges
      - recovers
  primary-reads:
    promises:
      - {claim: strict-serializable, except: action, because: a promoted replica may lack commits}
      - {claim: no-lost-write, except: action, because: a promoted replica may lack commits}
      - converges
      - recovers
