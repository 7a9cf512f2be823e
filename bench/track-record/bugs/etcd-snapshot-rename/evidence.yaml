# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that loses power soon after it installed a snapshot returns to its old database, and serves it without the snapshot's writes. It was observed only in the simulator.
command: |-
  go -C bench/etcd run . run --nemesis 'kill:follower@0s-1.5s,power:reorder:same:files=*.snap.db@2.5s-3s' --claims linearizable --duration 5s --rate 120 --reads 0.2 --recover-within 2s --settle 1s --with snapshot-catchup-entries=1 --release v3.7.3 --runs 4 --keep-going
claim: linearizable
evidence:
  - log: 2.246 n1 | {"level":"info","ts":"2026-01-01T00:00:04.897006Z","caller":"etcdserver/server.go:1088","msg":"closed old backend file"}
  - log: 3.682 n1 | {"level":"info","ts":"2026-01-01T00:00:06.332820Z","caller":"storage/backend.go:108","msg":"Skipping snapshot backend","consistent-index":214,"snapshot-index":214}
  - report: 'Lost to power faults: a change of the directory entry of "/data/member/snap/db" on node 1.'
reason: |-
  OpenSnapshotBackend renames INDEX.snap.db to db and does not sync the directory. The member then closes its
  old database, and that last commit stores the snapshot's consistent index in the old file, because both
  databases share the commit hook. The power loss undoes only the rename. The member finds the old data under
  the new index, skips the snapshot and continues. In one run it restarted with index 214 and revision 75, where
  the snapshot had index 214 and revision 207. If the member has saved a snapshot of its own meanwhile, it
  panics instead. This needs a file system on which the sync of a file does not make an earlier rename durable,
  as POSIX allows and as the fix of etcd-22340 assumes. It was observed only in the simulator.
measured:
  world: program
  version: etcd 3.7.3
  runs: 4
  broken: 3
  finds: 3
  per-run: 4.2 s CPU
  first-find: 4.5 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-snapshot-rename/linearizable-1-f75dd6.json
  operations: 633
  faults: 2
  shrunk: true
