system: MariaDB Galera
kind: limit
title: Two transactions on different nodes update the same row from the same snapshot, and both commit
link: https://github.com/mariadb-corporation/galera/issues/618
dir: examples/galera
file: assay.yaml
args: [--world, local, --with, snapshot_isolation=OFF, --clients, "3", --rate, "300", --duration, 5s, --claims, snapshot-isolation]
runs: 3
affected: "10.11"
fixed-args: [--with, snapshot_isolation=ON]
claim: snapshot-isolation
evidence:
  report:
    - '^No faults'
    - '\(rw\): T\d+ read key .* without \d+, which T\d+ appended'
    - 'This is (lost-update|G-single)'
reason: >-
  As in the report, each node has one client, so concurrent transactions are always on different nodes. A transaction commits an update of a
  row that another node has changed since its snapshot. Galera's documentation ruled that out, and its maintainers answered that the
  documentation was wrong, so this is a limit. The report is about 10.7.3, and this is Debian 12's version. `innodb_snapshot_isolation` was
  added later, and is off by default in 10.11.
