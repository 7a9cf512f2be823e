# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A slow watcher loses events without notice when a compaction passes it while its queue is full
link: https://github.com/etcd-io/etcd/issues/17529
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@700ms --with value-size=20000 --duration 8s --rate 250 --clients 10 --claims watch-complete --release v3.5.8 --runs 5 --keep-going
claim: watch-complete
evidence:
  - log: 1.023 n0 | {"level":"info","ts":"2026-01-01T00:00:01.45109Z","caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":141,"took":"300ns","hash":3879168475}
  - report: '✗ watch-complete broken Missed event: watch 13 (keys w*, from now) went from revision 232 to put w4=282 at revision 270, and skipped 48 events, starting with put w1=243 at revision 233; the revisions before 253 were compacted, but the watch was not refused; 4 violations in all.'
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
  finds: 4
  per-run: 8.7 s CPU
  first-find: 11 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis action:compact@700ms --with value-size=20000 --duration 8s --rate 250 --clients 10 --claims watch-complete --release v3.5.16 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-17529/watch-complete-2-394d6a.json
  operations: 1565
  faults: 1
  shrunk: true
