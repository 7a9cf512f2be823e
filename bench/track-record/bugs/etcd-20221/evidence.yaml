# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A watch from a future revision receives earlier events after its member has received a snapshot
link: https://github.com/etcd-io/etcd/issues/19487
command: |-
  go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 36 --claims watch-in-range --release v3.5.16 --runs 7 --keep-going
claim: watch-in-range
evidence:
  - log: 5.529 n0 | {"level":"info","ts":"2026-01-01T00:00:08.192295Z","caller":"etcdserver/server.go:1364","msg":"restored mvcc store","consistent-index":350}
  - report: '✗ watch-in-range broken Event before the start: watch 107 (keys w*, from revision 748) received put w3=381 at revision 312, which precedes its start; 374 violations in all.'
reason: |-
  A member logs that it restored a snapshot, and a watch receives an event below its requested start. The client
  uses the plain gRPC stream, so no resumption by a library is involved. After a restore, the release lowers the
  position of every watcher to the current revision. The other members restart so that they drop their log and
  must send a snapshot.
measured:
  world: program
  version: etcd 3.5.16
  runs: 7
  broken: 5
  finds: 5
  per-run: 5.8 s CPU
  first-find: 8.0 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 36 --claims watch-in-range --release v3.5.22 --runs 7 --keep-going
  held: 7
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-20221/watch-in-range-1-8eca27.json
  operations: 862
  faults: 2
  shrunk: true
