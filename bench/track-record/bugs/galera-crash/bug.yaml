system: MariaDB Galera
kind: limit
title: With `innodb_flush_log_at_trx_commit = 0`, a crash of all nodes loses acknowledged commits
link: https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
dir: examples/galera
file: assay.yaml
args: [--world, local, --setting, lazy-flush, --nemesis, kill:all@1x, --rate, "100", --duration, 6s, --claims, no-lost-write]
runs: 3
affected: "10.11"
fixed-args: [--setting, defaults]
claim: no-lost-write
evidence:
  report: ['kill #0 \(n0 n1 n2\)', 'followed by +action #1 \(bootstrap']
reason: >-
  All nodes are killed at once, and the cluster restarts from the most advanced one, which had not written the latest commits either.
  The setting `defaults` differs only in flushing at each commit. Jepsen tested 12.1.2 to 12.2.2, and this is Debian 12's version.
