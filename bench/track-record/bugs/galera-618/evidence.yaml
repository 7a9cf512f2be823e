# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: MariaDB Galera
title: Two transactions on different nodes update the same row from the same snapshot, and both commit
link: https://github.com/mariadb-corporation/galera/issues/618
command: |-
  go run ./cmd/assay run -f examples/galera/assay.yaml --world local --with snapshot_isolation=OFF --clients 3 --rate 300 --duration 5s --claims snapshot-isolation --release 10.11 --runs 3 --keep-going
claim: snapshot-isolation
evidence:
  - report: No faults.
  - report: 'but T1 → T2 (rw): T1 read key "k3" without 4, which T2 appended'
  - report: This is lost-update; the history also has G-single.
reason: |-
  As in the report, each node has one client, so concurrent transactions are always on different nodes. A
  transaction commits an update of a row that another node has changed since its snapshot. Galera's
  documentation ruled that out, and its maintainers answered that the documentation was wrong, so this is a
  limit. The report is about 10.7.3, and this is Debian 12's version. `innodb_snapshot_isolation` was added
  later, and is off by default in 10.11.
measured:
  world: local
  version: 10.11.19-MariaDB-0+deb12u1
  runs: 3
  broken: 3
  finds: 3
  per-run: 17 s elapsed
  first-find: 18 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f examples/galera/assay.yaml --world local --with snapshot_isolation=OFF --clients 3 --rate 300 --duration 5s --claims snapshot-isolation --with snapshot_isolation=ON --release 10.11 --runs 3 --keep-going
  held: 3
