# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: MariaDB Galera
title: In a healthy cluster, a read at one node misses a commit that another node has already acknowledged
link: https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
command: |-
  go run ./cmd/assay run -f examples/galera/assay.yaml --world local --workload register --duration 5s --claims no-stale-read --release 10.11 --runs 3 --keep-going
claim: no-stale-read
evidence:
  - report: No faults.
  - report: 2. 3.678013–3.683639 s client 0 wrote 914 through node 0
  - report: 3. 3.683704–3.684565 s client 5 read 908 through node 2, although 914 had been acknowledged 65.7 µs earlier
reason: |-
  There is no fault, the read began after the commit was acknowledged, and the two used different nodes.
  `wsrep_sync_wait = 1`, which is not the default, makes a read wait for its node to catch up, and the violation
  disappears. Jepsen filed this as MDEV-38999 against the documentation's promise of no replica lag. It tested
  12.1.2 to 12.2.2, and this is Debian 12's version.
measured:
  world: local
  version: 10.11.19-MariaDB-0+deb12u1
  runs: 3
  broken: 1
  finds: 1
  per-run: 16 s elapsed
  first-find: 33 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f examples/galera/assay.yaml --world local --workload register --duration 5s --claims no-stale-read --with sync_wait=1 --release 10.11 --runs 3 --keep-going
  held: 3
