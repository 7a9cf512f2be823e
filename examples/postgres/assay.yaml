# One PostgreSQL server at three isolation levels, and with asynchronous commits.
#
#   assay run -f assay.yaml --setting serializable --nemesis partition,kill
#   assay run -f assay.yaml --setting read-committed --claims snapshot-isolation
#
# The first command holds. The second finds lost updates, which that level allows.
# The file needs version 14 or later. From version 18, the registry image keeps its data under
# /var/lib/postgresql, so change data and PGDATA if you use it.
driver:
  postgres: {isolation: serializable}

# --release selects the server's version, and --with NAME=VALUE sets a variable that is an option.
releases: a version of Debian's postgresql-N, such as 15
vars: {synchronous_commit: "on", max_wal_size: 1GB, shared_buffers: 128MB}
options:
  max_wal_size: {doc: the log's size that starts a checkpoint, values: 2MB}
  shared_buffers: {doc: the size of the page cache, values: 1MB}

roles:
  db:
    # The server that is installed on this machine (on Debian: apt-get install postgresql).
    # To use a registry image instead, replace the next line with
    #   image: postgres:{{or release "15"}}
    image: {programs: [/usr/lib/postgresql/*/bin/*], paths: [/usr/share/postgresql, /usr/lib/postgresql/*/lib/plpgsql.so, /usr/lib/postgresql/*/lib/dict_snowball.so], packages: [postgresql-*, postgresql-client-*], version: "{{release}}"}
    user: postgres
    stop-signal: SIGINT
    # This directory survives restarts. A power fault discards what was not synced to it.
    data: /var/lib/postgresql/data
    env: {PGDATA: /var/lib/postgresql/data/pg}
    # Runs once, on the empty data directory.
    init: initdb -U postgres --locale=C --wal-segsize=1 --no-sync
    command: >-
      postgres -h * -k '' -c hba_file=/etc/pg_hba.conf
      -c recovery_init_sync_method=syncfs -c synchronous_commit={{synchronous_commit}}
      -c max_wal_size={{max_wal_size}} -c shared_buffers={{shared_buffers}}
    files:
      /etc/pg_hba.conf: host all all all trust

# After a crash between the creation of this lock file and its first write, the server deliberately waits for an operator.
not-sites: [postmaster.pid]

# The server survives the crash of a backend, so only its log shows one.
log-never: 'was terminated by signal 11'

# Each setting overrides the keys above, and lists the claims that must hold. The last is the default.
settings:
  read-committed:
    driver: {postgres: {isolation: read-committed}}
    promises: [read-committed, no-lost-write, recovers]
  repeatable-read:
    driver: {postgres: {isolation: repeatable-read}}
    promises: [strict-snapshot-isolation, no-lost-write, recovers]
  async-commit:
    vars: {synchronous_commit: "off"}
    # Also how long a run waits for lost writes to reappear.
    recover-within: 10s
    # Checked although it is not promised under every fault.
    claimed: no-lost-write
    promises:
      - {claim: strict-serializable, except: [power, kill]}
      - {claim: no-lost-write, except: [power, kill], because: a commit is acknowledged before it is written}
      - recovers
  serializable:
    promises: [strict-serializable, linearizable, no-lost-write, recovers]
