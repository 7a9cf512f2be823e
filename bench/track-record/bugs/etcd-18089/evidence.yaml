# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A watch from the compacted revision misses the delete at that revision
link: https://github.com/etcd-io/etcd/issues/18089
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms --duration 6s --rate 200 --clients 12 --claims watch-complete --release v3.5.8 --runs 8 --keep-going
claim: watch-complete
evidence:
  - log: 0.835 n0 | {"level":"info","ts":"2026-01-01T00:00:01.860945Z","caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":77,"took":"300ns","hash":1966978706}
  - report: '✗ watch-complete broken Missed event: watch 36 (keys w*, from revision 124) began with put w1=129 at revision 125, and skipped delete w2 at revision 124; that revision was the oldest one left by a compaction; 3 violations in all.'
reason: |-
  The skipped event is a delete at exactly the revision that the server named as the oldest one left, and the
  watch started there. No node restarts and no queue is full. Compaction in this release removes a tombstone at
  the compacted revision.
measured:
  world: program
  version: etcd 3.5.8
  runs: 8
  broken: 3
  finds: 3
  per-run: 1.3 s CPU
  first-find: 5.6 s CPU
  commit: cc670df4
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@500ms --duration 6s --rate 200 --clients 12 --claims watch-complete --release v3.5.16 --runs 8 --keep-going
  held: 8
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-18089/watch-complete-5-989966.json
  operations: 304
  faults: 1
  shrunk: true
