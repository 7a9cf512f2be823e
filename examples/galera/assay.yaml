# A MariaDB Galera cluster of three nodes, all of which accept writes.
#
#   assay run -f assay.yaml --claims snapshot-isolation
#   assay run -f assay.yaml --setting lazy-flush --nemesis kill:all --claims no-lost-write
#
# The first command finds lost updates without any fault, because innodb_snapshot_isolation is off by default in
# MariaDB 10.11. The second loses acknowledged commits, unless a node happens to flush just before the outage.
# The default setting occasionally loses a commit too, even without a fault, if two nodes change one row at once. The
# transaction may then miss its own writes. No setting therefore promises no-lost-write or read-committed, although runs
# check both. Jepsen reports lost commits for 12.1.2 (https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2);
# that the cause is the same is unconfirmed.
# Node 0 founds a cluster whenever it starts on an empty disk, so do not use faults that wipe its disk.
name: galera
driver:
  mysql: {isolation: repeatable-read, writes: own}

# --release selects the server's version, and --with NAME=VALUE sets a variable that is an option.
releases: a version of Debian's mariadb-server, such as 10.11
vars: {flush: "1", snapshot_isolation: "", sync_wait: "0", appliers: "1", gcache: 16M}
options:
  snapshot_isolation: {doc: "innodb_snapshot_isolation, ON or OFF (default: the server's)", values: ["ON", "OFF"]}
  sync_wait: {doc: "wsrep_sync_wait; with 1, a read waits until its node has caught up", values: 1}
  appliers: {doc: the threads that apply other nodes' transactions, values: 4}
  gcache: {doc: the log from which a node catches up without a full copy, values: 1M}

roles:
  db:
    count: 3
    sequential: true
    # The server that is installed on this machine (on Debian: apt-get install mariadb-server rsync iproute2 procps),
    # and the programs that its scripts call. To use a registry image instead, replace the next line with
    #   image: mariadb:{{or release "10.11"}}
    image: {programs: [mariadbd, mariadb-install-db, my_print_defaults, wsrep_sst_common, wsrep_sst_rsync, rsync, bash, ss, ip, ps, awk, basename, cat, chmod, chown, cut, date, dirname, find, grep, head, mkdir, nproc, printf, readlink, rm, sed, sleep, sync, tail, touch, tr, uname, wc, xargs], paths: ["/usr/share/{mysql,mariadb}", /usr/lib/galera], packages: [mariadb-server-core, mariadb-server, mariadb-client-core], version: "{{release}}"}
    user: mysql
    data: /var/lib/mysql
    # Only the first node creates a database. The others receive a copy when they join.
    init: "{{if eq index 0}}mariadb-install-db --defaults-file=/etc/node.cnf --cross-bootstrap --skip-test-db --wsrep-on=OFF{{end}}"
    command: /start
    # Other ways to start a node: the first start, and two for the action below.
    variants:
      first: {args: "{{if eq index 0}}bootstrap{{end}}"}
      bootstrap: {args: bootstrap}
      position: {args: position}
    files:
      /etc/node.cnf: |
        [mariadbd]
        datadir = /var/lib/mysql
        socket = /tmp/mysql.sock
        # Any user may connect without a password.
        skip_grant_tables
        skip_name_resolve
        innodb_log_file_size = 8M
        innodb_flush_log_at_trx_commit = {{flush}}
        {{with snapshot_isolation}}innodb_snapshot_isolation = {{.}}{{end}}
        binlog_format = ROW
        wsrep_on = ON
        wsrep_provider = /usr/lib/galera/libgalera_smm.so
        wsrep_provider_options = "gcache.size={{gcache}}; pc.wait_prim_timeout=PT10M"
        wsrep_sync_wait = {{sync_wait}}
        wsrep_slave_threads = {{appliers}}
        wsrep_cluster_address = gcomm://{{each "db" "," "{ip}"}}
        wsrep_node_address = {{ip}}
      # Does what galera_recovery and galera_new_cluster do under systemd.
      /start: |
        #!/bin/sh
        server="mariadbd --defaults-file=/etc/node.cnf"
        state=/var/lib/mysql/grastate.dat
        # An interrupted state transfer leaves its lock files, and a new container reuses the process IDs in them.
        rm -f /var/lib/mysql/wsrep_sst.pid /var/lib/mysql/rsync_sst.pid
        if [ -f $state ]; then
          position=$($server --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: \([^,]*\).*/\1/p')
        fi
        : "${position:=00000000-0000-0000-0000-000000000000:-1}"
        case $1 in
        position)
          # Otherwise a node may restore the cluster that it last knew, beside the new one.
          rm -f /var/lib/mysql/gvwstate.dat
          echo "${position#*:}" > /dev/shm/position
          trap exit TERM
          sleep infinity & wait
          ;;
        bootstrap)
          [ ! -f $state ] || sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' $state
          exec $server --wsrep-start-position="$position" --wsrep-new-cluster
          ;;
        *) exec $server --wsrep-start-position="$position" ;;
        esac

actions:
  bootstrap:
    doc: start a new cluster from the node that has the most transactions
    # Runs by itself after a fault that stopped every node. Starting from any other node would lose commits.
    after-outage: true
    needs-peers: true # a node that cannot reach the new cluster aborts
    do:
      - {stop: true, on: all}
      - {start: position, on: all}
      - {run: cat /dev/shm/position, expect: '\d', wait: true, on: all, pick-highest: true}
      - {stop: true, on: all}
      - {start: bootstrap}
      - {wait: true}
      - {start: normal, on: others}

# After a failed write to galera.cache, a node refuses to start. If a full disk keeps it from applying a transaction,
# the others vote it out as inconsistent. Remove this line to see that.
not-applicable: [disk:eio, disk:full]

survives: minority
log-never: ['Inconsistency detected', 'InnoDB: Assertion failure']
# The last two patterns identify the known crashes in assay-accepted.yaml.
log-expect: ['Receiving IST', 'SST succeeded', 'Reversing history', 'State transfer cannot be completed']

# Each setting overrides the keys above, and lists the claims that must hold. The last is the default.
# A crash of all nodes can also undo a commit that clients have read, because no node need have made it durable.
settings:
  lazy-flush:
    vars: {flush: "0"}
    # Also how long a run waits for lost writes to reappear.
    recover-within: 30s
    claimed: [no-lost-write, read-committed]
    promises: [converges, recovers]
  defaults:
    claimed: [no-lost-write, read-committed]
    promises: [converges, recovers]
