system: PostgreSQL
kind: not-reproduced
title: A primary and its replica show two commits in opposite orders, which is a known limit
link: https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4
obstacle: >-
  Two runs of PostgreSQL 15 with two replicas had 16,000 transactions and no long fork. It needs a read on each side between two concurrent
  commits, and assay cannot delay one process within a real node. Longer runs were not tried.
