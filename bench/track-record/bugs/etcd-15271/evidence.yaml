# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that receives a snapshot after a partition sends its watchers old events again
link: https://github.com/etcd-io/etcd/issues/15271
command: |-
  go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 24 --claims watch-unique --release v3.5.7 --runs 6 --keep-going
claim: watch-unique
evidence:
  - log: 5.632 n0 | {"level":"info","ts":"2026-01-01T00:00:07.881Z","caller":"etcdserver/server.go:1286","msg":"restored mvcc store","consistent-index":220}
  - report: '✗ watch-unique broken Duplicate event: watch 18 (keys w*, from revision 37) received put w4=43 at revision 39 twice, the second time after it had reached revision 86; 69 violations in all.'
reason: |-
  The isolated member logs that it restored a snapshot, and one open stream goes back to events that it had
  delivered. The release does not advance the position of a watcher that is up to date, and a restore resumes
  from that position. The other members restart only so that they drop their log, because this release has no
  option for the 5,000 entries that it keeps.
measured:
  world: program
  version: etcd 3.5.7
  runs: 6
  broken: 3
  finds: 3
  per-run: 6.5 s CPU
  first-find: 7.1 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 24 --claims watch-unique --release v3.5.8 --runs 6 --keep-going
  held: 6
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-15271/watch-unique-1-ea3c64.json
  operations: 944
  faults: 3
  shrunk: true
