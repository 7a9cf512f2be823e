# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that crashes between a defragmentation and its next commit applies log entries twice, and its revisions differ from then on.
link: https://github.com/etcd-io/etcd/pull/14685
command: |-
  go -C bench/etcd run . run --nemesis action:defragment@1x,kill:same@after=action --claims invariants --duration 4s --rate 30 --reads 0.1 --with backend-batch-interval=5s --release v3.5.5 --runs 6 --keep-going
claim: invariants
evidence:
  - log: 0.548 n2 | {"level":"info","ts":"2026-01-01T00:00:02.797Z","caller":"backend/backend.go:549","msg":"finished defragmenting directory","path":"/data/member/snap/db","current-db-size-bytes-diff":0,"current-db-size-bytes":24576,"current-db-size":"25 kB","current-db-size-in-use-bytes-diff":-8192,"current-db-size-in-use-bytes":16384,"current-db-size-in-use":"16 kB","took":"3.256075ms"}
  - report: '✗ invariants broken Broken invariant: same-revisions: `version 12 of r0 (created at revision 4)` was `revision 67` on node 2 at 2.016258 s, but `revision 66` on node 0 at 2.517704 s: one change has two revisions.'
reason: |-
  Defragmentation commits the pending changes without the index of the last applied entry, so the killed member
  replays entries that its database already has. The same run with a compaction in place of the defragmentation
  holds on 3.5.5. The fix is in 3.5.6.
measured:
  world: program
  version: etcd 3.5.5
  runs: 6
  broken: 6
  finds: 6
  per-run: 1.1 s CPU
  first-find: 1.2 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --nemesis action:defragment@1x,kill:same@after=action --claims invariants --duration 4s --rate 30 --reads 0.1 --with backend-batch-interval=5s --release v3.5.7 --runs 6 --keep-going
  held: 6
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-14685/invariants-1-dab49f.json
  operations: 85
  faults: 2
  shrunk: true
