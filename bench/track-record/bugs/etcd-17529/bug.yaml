system: etcd
kind: bug
title: A slow watcher loses events without notice when a compaction passes it while its queue is full
link: https://github.com/etcd-io/etcd/issues/17529
dir: bench/etcd
args: [--workload, watch, --nodes, "1", --nemesis, "action:compact@700ms", --with, "value-size=20000", --duration, "8s", --rate, "250", --clients, "10", --claims, watch-complete]
runs: 5
affected: v3.5.8
fixed: v3.5.16
claim: watch-complete
evidence:
  log: 'finished scheduled compaction'
  report: 'went from revision \d+ to .* skipped \d+ events, .* were compacted, but the watch was not refused'
reason: >-
  An open stream jumps over a compacted revision instead of being canceled. Large values fill the server's queue of 128 responses,
  and the release skips the watcher ahead if the refusal does not fit into that queue. The fix is in v3.5.13, but releases
  before v3.5.16 break the same claim because of etcd-18089, which loses only deletes at the compacted revision itself.
tags: [watch]
hunt:
  setting: linearizable
  claims: [watch-complete]
  report: 'went from revision \d+ to .* skipped \d+ events, .* were compacted, but the watch was not refused'
