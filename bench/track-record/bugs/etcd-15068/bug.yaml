system: etcd
kind: bug
title: A node never starts again if a power loss cuts its last log record off at the end of the file.
link: https://github.com/etcd-io/etcd/pull/15068
dir: bench/etcd
args: [--nodes, "1", --nemesis, "power:torn:100ms@5x", --claims, no-crash, --duration, 6s, --rate, "40", --reads, "0.1", --recover-within, 3s, --start-timeout, 5s,
  --with, "value-size=5000,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m"]
runs: 5
affected: v3.5.5
fixed: v3.5.7
claim: no-crash
evidence:
  log: '"level":"fatal".*wal: max entry size limit exceeded, recBytes: 50\d\d, fileSize'
reason: >-
  The record has the right length, that of a padded value, but extends beyond the end of the file. The size check that 3.5.5 added reports
  this as a fatal error, where other releases repair the log. A first repair removes the file's preallocated space, so a second torn write ends the file.
tags: [disk]
hunt:
  setting: linearizable
  claims: [no-crash]
  log: '"level":"(fatal|panic)".*wal: max entry size limit exceeded, recBytes'
