# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that crashes between a defragmentation and its next commit applies log entries twice, and its revisions differ from then on.
link: https://github.com/etcd-io/etcd/pull/14685
command: |-
  go -C bench/etcd run . run --nemesis action:defragment@1x,kill:same@after=action --claims invariants --duration 4s --rate 30 --reads 0.1 --with backend-batch-interval=5s --release v3.5.5 --runs 6 --keep-going
claim: invariants
evidence:
  - log: 0.547 n2 | {"level":"info","ts":"2026-01-01T00:00:02.807Z","caller":"backend/backend.go:549","msg":"finished defragmenting directory","path":"/data/member/snap/db","current-db-size-bytes-diff":0,"current-db-size-bytes":393216,"current-db-size":"393 kB","current-db-size-in-use-bytes-diff":-131072,"current-db-size-in-use-bytes":262144,"current-db-size-in-use":"262 kB","took":"3.256375ms"}
  - report: '✗ invariants broken Broken invariant: same-revisions: `version 7 of r0 (created at revision 4)` was `revision 38` on node 2 at 1.858965 s, but `revision 28` on node 1 at 2.035597 s: one change has two revisions.'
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
  per-run: 0.82 s CPU
  first-find: 0.64 s CPU
  commit: bfc498b1
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --nemesis action:defragment@1x,kill:same@after=action --claims invariants --duration 4s --rate 30 --reads 0.1 --with backend-batch-interval=5s --release v3.5.7 --runs 6 --keep-going
  held: 6
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-14685/invariants-1-96d9f4.json
  operations: 131
  faults: 2
  shrunk: true
