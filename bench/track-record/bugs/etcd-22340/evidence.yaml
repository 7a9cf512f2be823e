# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that loses power soon after it received a snapshot lacks the snapshot's file, and panics at every start.
link: https://github.com/etcd-io/etcd/issues/22340
command: |-
  go -C bench/etcd run . run --nemesis 'kill:follower@0s-1.5s,power:reorder:same:files=*t*@3s-3.5s' --claims no-crash --duration 7s --rate 30 --reads 0.1 --recover-within 3s --start-timeout 5s --with snapshot-count=10,snapshot-catchup-entries=1 --release v3.7.1 --runs 14 --keep-going
claim: no-crash
evidence:
  - log: '4.519 n1 | {"level":"panic","ts":"2026-01-01T00:00:06.781689Z","caller":"etcdserver/bootstrap.go:442","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn''t exist)","stacktrace":"go.etcd.io/etcd/server/v3/etcdserver.recoverSnapshot\n\tgo.etcd.io/etcd/server/v3@v3.7.1/etcdserver/bootstrap.go:442\ngo.etcd.io/etcd/server/v3/etcds…'
  - report: 'Lost to power faults: a change of the directory entry of "/data/member/snap/000000000000004a.snap.db" on node 1, a change of the directory entry of "/data/member/snap/db" on node 1.'
reason: |-
  The power loss undoes the rename of the received file to its name INDEX.snap.db, which the fix makes durable,
  and the panic is the published one. The pattern *t* selects temporary files. It excludes the later rename from
  INDEX.snap.db to db, which 3.7.3 does not make durable either: see etcd-snapshot-rename.
measured:
  world: program
  version: etcd 3.7.1
  runs: 14
  broken: 4
  finds: 4
  per-run: 1.5 s CPU
  first-find: 3.6 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --nemesis 'kill:follower@0s-1.5s,power:reorder:same:files=*t*@3s-3.5s' --claims no-crash --duration 7s --rate 30 --reads 0.1 --recover-within 3s --start-timeout 5s --with snapshot-count=10,snapshot-catchup-entries=1 --release v3.7.3 --runs 14 --keep-going
  held: 14
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-22340/no-crash-2-3a0981.json
  operations: 150
  faults: 2
  shrunk: true
