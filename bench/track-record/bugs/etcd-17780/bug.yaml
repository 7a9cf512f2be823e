system: etcd
kind: bug
title: A member that crashes before a compaction is recorded as finished restarts at an earlier revision, and reuses revisions
link: https://github.com/etcd-io/etcd/issues/17780
dir: bench/etcd
args: [--workload, watch, --nodes, "1", --nemesis, "action:compact@500ms,kill:quick@1s",
  --with, "compaction-batch-limit=1,backend-batch-interval=5s,heartbeat-interval=20,election-timeout=200",
  --duration, 16s, --rate, "10", --keys, "3", --claims, monotonic-revisions]
runs: 20
affected: v3.5.8
fixed: v3.5.16
claim: monotonic-revisions
evidence:
  log: 'compaction encountered error.*required revision is a future revision'
reason: >-
  The restarted member logs the error of the report: its revision is below that of the compaction that it resumes.
  The compaction had removed the latest revision, which was a delete. The fix is in v3.5.14.
tags: [held-out]
hunt:
  setting: linearizable
  claims: [monotonic-revisions, invariants]
  log: 'compaction encountered error.*required revision is a future revision'
