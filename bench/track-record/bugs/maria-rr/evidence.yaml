# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: MariaDB
title: InnoDB's repeatable read allows lost updates
link: https://jepsen.io/blog/2023-12-19-mysql-8.0.34
command: |-
  go run ./cmd/assay run -f examples/mysql/assay.yaml --world local --setting repeatable-read --with snapshot_isolation=OFF --duration 3s --claims snapshot-isolation --release 10.11 --runs 3 --keep-going
claim: snapshot-isolation
evidence:
  - report: This is lost-update; the history also has G-single.
reason: |-
  On one node and without a fault, two transactions read the same version of a row and both update it. With
  `innodb_snapshot_isolation`, the second update fails instead. The report is mainly about MySQL 8.0.34, and
  this is Debian 12's MariaDB.
measured:
  world: local
  version: 10.11.19-MariaDB-0+deb12u1
  runs: 3
  broken: 3
  finds: 3
  per-run: 4.8 s elapsed
  first-find: 4.9 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f examples/mysql/assay.yaml --world local --setting repeatable-read --with snapshot_isolation=OFF --duration 3s --claims snapshot-isolation --with snapshot_isolation=ON --release 10.11 --runs 3 --keep-going
  held: 3
