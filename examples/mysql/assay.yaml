# One MariaDB server at three isolation levels, and with a log that is flushed only once per second.
#
#   assay run -f assay.yaml --setting serializable --nemesis partition,kill
driver:
  mysql: {isolation: serializable}

# --release selects the server's version, and --with NAME=VALUE sets a variable that is an option.
releases: a version of Debian's mariadb-server, such as 10.11
vars: {flush: "1", snapshot_isolation: "", buffer_pool: 128M}
options:
  snapshot_isolation: {doc: "innodb_snapshot_isolation, ON or OFF (default: the server's)", values: ["ON", "OFF"]}
  buffer_pool: {doc: the size of InnoDB's page cache, values: 8M}

roles:
  db:
    # The server that is installed on this machine (on Debian: apt-get install mariadb-server).
    # To use a registry image instead, replace the next line with
    #   image: mariadb:{{or release "10.11"}}
    image: {programs: [mariadbd, mariadb-install-db, my_print_defaults, cat, chmod, chown, dirname, mkdir, sed], paths: ["/usr/share/{mysql,mariadb}"], packages: [mariadb-server-core, mariadb-server, mariadb-client-core], version: "{{release}}"}
    user: mysql
    # This directory survives restarts. A power fault discards what was not synced to it.
    data: /var/lib/mysql
    # Runs once, on the empty data directory.
    init: mariadb-install-db --defaults-file=/etc/node.cnf --cross-bootstrap --skip-test-db
    command: mariadbd --defaults-file=/etc/node.cnf
    files:
      /etc/node.cnf: |
        [mariadbd]
        datadir = /var/lib/mysql
        socket = /tmp/mysql.sock
        # Any user may connect without a password.
        skip_grant_tables
        skip_name_resolve
        innodb_log_file_size = 8M
        innodb_buffer_pool_size = {{buffer_pool}}
        innodb_flush_log_at_trx_commit = {{flush}}
        {{with snapshot_isolation}}innodb_snapshot_isolation = {{.}}{{end}}

log-never: 'InnoDB: Assertion failure'
log-expect: 'Starting crash recovery'

# Each setting overrides the keys above, and lists the claims that must hold. The last is the default.
# InnoDB releases a transaction's locks before its log is durable, so other clients can read a commit that a crash then
# undoes. No isolation level is therefore promised under the faults that end the server, although runs still check it.
settings:
  read-committed:
    driver: {mysql: {isolation: read-committed}}
    claimed: read-committed
    promises: [{claim: read-committed, except: [disk, kill, power]}, no-lost-write, recovers]
  repeatable-read:
    # InnoDB's default level allows lost updates, so it is not snapshot isolation.
    driver: {mysql: {isolation: repeatable-read}}
    claimed: read-committed
    promises: [{claim: read-committed, except: [disk, kill, power]}, no-lost-write, recovers]
  lazy-flush:
    vars: {flush: "0"}
    # Also how long a run waits for lost writes to reappear.
    recover-within: 10s
    promises:
      - {claim: strict-serializable, except: [disk, kill, power]}
      - {claim: no-lost-write, except: [disk, kill, power], because: a commit is acknowledged before it is written}
      - recovers
  serializable:
    claimed: [strict-serializable, linearizable]
    promises:
      - {claim: strict-serializable, except: [disk, kill, power]}
      - {claim: linearizable, except: [disk, kill, power]}
      - no-lost-write
      - recovers
