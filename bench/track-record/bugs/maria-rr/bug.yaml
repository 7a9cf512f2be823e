system: MariaDB
kind: limit
title: InnoDB's repeatable read allows lost updates
link: https://jepsen.io/blog/2023-12-19-mysql-8.0.34
dir: examples/mysql
file: assay.yaml
args: [--world, local, --setting, repeatable-read, --with, snapshot_isolation=OFF, --duration, 3s, --claims, snapshot-isolation]
runs: 3
affected: "10.11"
fixed-args: [--with, snapshot_isolation=ON]
claim: snapshot-isolation
evidence:
  report: 'This is lost-update'
reason: >-
  On one node and without a fault, two transactions read the same version of a row and both update it. With `innodb_snapshot_isolation`,
  the second update fails instead. The report is mainly about MySQL 8.0.34, and this is Debian 12's MariaDB.
