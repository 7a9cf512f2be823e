# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A slow watcher loses events without notice when a compaction passes it while its queue is full
link: https://github.com/etcd-io/etcd/issues/17529
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@700ms --with value-size=20000 --duration 8s --rate 250 --clients 10 --claims watch-complete --release v3.5.8 --runs 5 --keep-going
claim: watch-complete
evidence:
  - log: 1.021 n0 | {"level":"info","ts":"2026-01-01T00:00:01.150169Z","caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":140,"took":"300ns","hash":4200550274}
  - report: '✗ watch-complete broken Missed event: watch 36 (keys w*, from revision 494) went from revision 639 to delete w1 at revision 719, and skipped 108 events, starting with put w4=659 at revision 640; the revisions before 716 were compacted, but the watch was not refused; 7 violations in all.'
reason: |-
  An open stream jumps over a compacted revision instead of being canceled. Large values fill the server's queue
  of 128 responses, and the release skips the watcher ahead if the refusal does not fit into that queue. The fix
  is in v3.5.13, but releases before v3.5.16 break the same claim because of etcd-18089, which loses only
  deletes at the compacted revision itself.
measured:
  world: program
  version: etcd 3.5.8
  runs: 5
  broken: 5
  finds: 5
  per-run: 6.9 s CPU
  first-find: 7.2 s CPU
  commit: bfc498b1
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@700ms --with value-size=20000 --duration 8s --rate 250 --clients 10 --claims watch-complete --release v3.5.16 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-17529/watch-complete-3-2ee33c.json
  operations: 1134
  faults: 1
  shrunk: true
