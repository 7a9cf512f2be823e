system: etcd
kind: bug
title: A member that receives a snapshot after a partition sends its watchers old events again
link: https://github.com/etcd-io/etcd/issues/15271
dir: bench/etcd
args: [--workload, watch, --nemesis, "partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s", --with, "snapshot-count=10", --duration, "8s", --rate, "150", --clients, "24", --claims, watch-unique]
runs: 6
affected: v3.5.7
fixed: v3.5.8
claim: watch-unique
evidence:
  log: 'n0 .*restored mvcc store'
  report: 'twice, the second time after it had reached revision'
reason: >-
  The isolated member logs that it restored a snapshot, and one open stream goes back to events that it had delivered.
  The release does not advance the position of a watcher that is up to date, and a restore resumes from that position. The other
  members restart only so that they drop their log, because this release has no option for the 5,000 entries that it keeps.
tags: [watch]
hunt:
  setting: linearizable
  claims: [watch-unique]
  log: restored mvcc store
  report: twice, the second time after it had reached revision
