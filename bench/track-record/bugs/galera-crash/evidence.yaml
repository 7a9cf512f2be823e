# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: MariaDB Galera
title: With `innodb_flush_log_at_trx_commit = 0`, a crash of all nodes loses acknowledged commits
link: https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
command: |-
  go run ./cmd/assay run -f examples/galera/assay.yaml --world local --setting lazy-flush --nemesis kill:all@1x --rate 100 --duration 6s --claims no-lost-write --release 10.11 --runs 3 --keep-going
claim: no-lost-write
evidence:
  - report: '2. 0.810–2.525 s kill #0 (n0 n1 n2)'
  - report: 'followed by action #1 (bootstrap: n0, after a total outage), 2.551–18.978 s'
reason: |-
  All nodes are killed at once, and the cluster restarts from the most advanced one, which had not written the
  latest commits either. The setting `defaults` differs only in flushing at each commit. Jepsen tested 12.1.2 to
  12.2.2, and this is Debian 12's version.
measured:
  world: local
  version: 10.11.19-MariaDB-0+deb12u1
  runs: 3
  broken: 3
  finds: 3
  per-run: 73 s elapsed
  first-find: 73 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f examples/galera/assay.yaml --world local --setting lazy-flush --nemesis kill:all@1x --rate 100 --duration 6s --claims no-lost-write --setting defaults --release 10.11 --runs 3 --keep-going
  held: 3
