# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A watch from the compacted revision misses the delete at that revision
link: https://github.com/etcd-io/etcd/issues/18089
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms --duration 6s --rate 200 --clients 12 --claims watch-complete --release v3.5.8 --runs 8 --keep-going
claim: watch-complete
evidence:
  - log: 0.771 n0 | {"level":"info","ts":"2026-01-01T00:00:01.199554Z","caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":87,"took":"300ns","hash":4293703705}
  - report: '✗ watch-complete broken Missed event: watch 58 (keys w*, from revision 370) went from revision 370 to put w3=395 at revision 371, and skipped delete w1 at revision 370; that revision was the oldest one left by a compaction.'
reason: |-
  The skipped event is a delete at exactly the revision that the server named as the oldest one left, and the
  watch started there. No node restarts and no queue is full. Compaction in this release removes a tombstone at
  the compacted revision.
measured:
  world: program
  version: etcd 3.5.8
  runs: 8
  broken: 7
  finds: 7
  per-run: 2.8 s CPU
  first-find: 3.1 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms --duration 6s --rate 200 --clients 12 --claims watch-complete --release v3.5.16 --runs 8 --keep-going
  held: 8
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-18089/watch-complete-3-24e814.json
  operations: 67
  faults: 1
  shrunk: true
