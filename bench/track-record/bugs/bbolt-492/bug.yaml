system: etcd
kind: found
link: https://github.com/etcd-io/bbolt/issues/492
title: >-
  Version 3.7.3 diverges after a bit flip in `db`.
reason: >-
  bbolt has no checksums on data pages, and etcd's corruption checks are off by default.
confirmation: >-
  Native: stop a member, flip a bit in each copy of a value in `member/snap/db`, and restart. Its linearizable read
  returns the altered value, without an alarm.
