system: etcd
kind: bug
title: A watch from a future revision receives earlier events after its member has received a snapshot
link: https://github.com/etcd-io/etcd/issues/19487
dir: bench/etcd
args: [--workload, watch, --nemesis, "partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s", --with, "snapshot-count=10", --duration, "8s", --rate, "150", --clients, "36", --claims, watch-in-range]
runs: 7
affected: v3.5.16
fixed: v3.5.22
claim: watch-in-range
evidence:
  log: 'n0 .*restored mvcc store'
  report: 'which precedes its start'
reason: >-
  A member logs that it restored a snapshot, and a watch receives an event below its requested start. The client uses the plain
  gRPC stream, so no resumption by a library is involved. After a restore, the release lowers the position of every watcher to the current revision.
  The other members restart so that they drop their log and must send a snapshot.
tags: [watch]
hunt:
  setting: linearizable
  claims: [watch-in-range]
  log: restored mvcc store
  report: which precedes its start
