# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A watch from a future revision receives earlier events after its member has received a snapshot
link: https://github.com/etcd-io/etcd/issues/19487
command: |-
  go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 36 --claims watch-in-range --release v3.5.16 --runs 7 --keep-going
claim: watch-in-range
evidence:
  - log: 5.754000 n0 | {"level":"info","ts":"2026-01-01T00:00:08.016141Z","caller":"etcdserver/server.go:1364","msg":"restored mvcc store","consistent-index":396}
  - report: '✗ watch-in-range broken Event before the start: watch 12 (keys w*, from revision 514) received put w4=403 at revision 359, which precedes its start; 83 violations in all.'
reason: |-
  A member logs that it restored a snapshot, and a watch receives an event below its requested start. The client
  uses the plain gRPC stream, so no resumption by a library is involved. After a restore, the release lowers the
  position of every watcher to the current revision. The other members restart so that they drop their log and
  must send a snapshot.
measured:
  world: program
  version: etcd 3.5.16
  runs: 7
  broken: 3
  finds: 3
  per-run: 3.6 s CPU
  first-find: 8.8 s CPU
  commit: 038f70a4
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 36 --claims watch-in-range --release v3.5.22 --runs 7 --keep-going
  held: 7
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-20221/watch-in-range-2-449ce3.json
  operations: 1214
  faults: 2
  shrunk: true
