system: MariaDB Galera
kind: bug
title: In a healthy cluster, a read at one node misses a commit that another node has already acknowledged
link: https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
dir: examples/galera
file: assay.yaml
args: [--world, local, --workload, register, --duration, 5s, --claims, no-stale-read]
runs: 3
affected: "10.11"
fixed-args: [--with, sync_wait=1]
claim: no-stale-read
evidence:
  report:
    - '^No faults'
    - 'wrote .* node 0\n.*\n.* node [12], although|wrote .* node 1\n.*\n.* node [02], although|wrote .* node 2\n.*\n.* node [01], although'
reason: >-
  There is no fault, the read began after the commit was acknowledged, and the two used different nodes. `wsrep_sync_wait = 1`, which is not
  the default, makes a read wait for its node to catch up, and the violation disappears. Jepsen filed this as MDEV-38999 against the
  documentation's promise of no replica lag. It tested 12.1.2 to 12.2.2, and this is Debian 12's version.
