system: etcd
kind: bug
title: A requested progress notice overtakes the events that it declares delivered
link: https://github.com/etcd-io/etcd/issues/15220
dir: bench/etcd
args: [--workload, watch, --nodes, "1", --nemesis, none, --duration, "3s", --rate, "300", --clients, "12", --claims, watch-complete]
runs: 12
affected: v3.5.7
fixed: v3.5.8
claim: watch-complete
evidence:
  report: 'received a progress notice for revision \d+ ahead of'
reason: >-
  The overtaken event arrives later on the same watch, and the run has no fault and no compaction. Only requested notices
  occur, because the periodic ones take ten minutes. The release sends them on a control channel that bypasses the queue of events.
tags: [watch]
hunt:
  setting: linearizable
  claims: [watch-complete]
  report: 'received a progress notice for revision \d+ ahead of'
