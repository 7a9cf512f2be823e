system: MariaDB Galera
kind: not-reproduced
title: Partitions with kills occasionally lose commits
link: https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
obstacle: >-
  One run of examples/galera/assay.yaml with --nemesis partition,kill lost one acknowledged commit on 10.11. Its logs were not saved,
  so the cause is unconfirmed. The report is about 12.1.2, which Debian 12 does not have.
