system: etcd
kind: bug
title: A watch from the compacted revision misses the delete at that revision
link: https://github.com/etcd-io/etcd/issues/18089
dir: bench/etcd
args: [--workload, watch, --nodes, "1", --nemesis, "action:compact@500ms", --duration, "6s", --rate, "200", --clients, "12", --claims, watch-complete]
runs: 8
affected: v3.5.8
fixed: v3.5.16
claim: watch-complete
evidence:
  log: 'finished scheduled compaction'
  report: 'skipped (\d+ events, starting with )?delete w\d+ at revision \d+; that revision was the oldest one left by a compaction'
reason: >-
  The skipped event is a delete at exactly the revision that the server named as the oldest one left, and the watch
  started there. No node restarts and no queue is full. Compaction in this release removes a tombstone at the compacted revision.
tags: [watch]
hunt:
  setting: linearizable
  claims: [watch-complete]
  report: 'skipped (\d+ events, starting with )?delete w\d+ at revision \d+; that revision was the oldest one left by a compaction'
