# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that crashes before a compaction is recorded as finished restarts at an earlier revision, and reuses revisions
link: https://github.com/etcd-io/etcd/issues/17780
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms,kill:quick@1s --with compaction-batch-limit=1,backend-batch-interval=5s,heartbeat-interval=20,election-timeout=200 --duration 16s --rate 10 --keys 3 --claims monotonic-revisions --release v3.5.8 --runs 20 --keep-going
claim: monotonic-revisions
evidence:
  - log: '5.385 n0 | {"level":"warn","ts":"2026-01-01T00:00:05.433788Z","caller":"mvcc/kvstore.go:397","msg":"compaction encountered error","error":"mvcc: required revision is a future revision"}'
reason: |-
  The restarted member logs the error of the report: its revision is below that of the compaction that it
  resumes. The compaction had removed the latest revision, which was a delete. The fix is in v3.5.14.
measured:
  world: program
  version: etcd 3.5.8
  runs: 20
  broken: 2
  finds: 2
  per-run: 0.82 s CPU
  first-find: 2.4 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms,kill:quick@1s --with compaction-batch-limit=1,backend-batch-interval=5s,heartbeat-interval=20,election-timeout=200 --duration 16s --rate 10 --keys 3 --claims monotonic-revisions --release v3.5.16 --runs 20 --keep-going
  held: 20
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-17780/monotonic-revisions-3-85f94b.json
  operations: 16
  faults: 3
  shrunk: true
