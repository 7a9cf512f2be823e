system: MariaDB Galera
kind: not-reproduced
title: A cluster occasionally loses an update even with `innodb_snapshot_isolation` on
link: https://jira.mariadb.org/browse/MDEV-38977
obstacle: >-
  Too rare for a row. Five runs of 10.11.19 with that variable on had 97,000 transactions, at repeatable read and serializable, one of
  them under pauses, and no G-single cycle. The run under pauses broke snapshot isolation once in another way: a committed transaction lacked its own
  first two appends. The report is about 12.2.2, which Debian 12 does not have.
