# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that receives a snapshot after a partition sends its watchers old events again
link: https://github.com/etcd-io/etcd/issues/15271
command: |-
  go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 24 --claims watch-unique --release v3.5.7 --runs 6 --keep-going
claim: watch-unique
evidence:
  - log: 5.702 n0 | {"level":"info","ts":"2026-01-01T00:00:07.951Z","caller":"etcdserver/server.go:1286","msg":"restored mvcc store","consistent-index":208}
  - report: '✗ watch-unique broken Duplicate event: watch 13 (keys w*, from revision 1) received put w3=24 at revision 24 twice, the second time after it had reached revision 86; 162 violations in all.'
reason: |-
  The isolated member logs that it restored a snapshot, and one open stream goes back to events that it had
  delivered. The release does not advance the position of a watcher that is up to date, and a restore resumes
  from that position. The other members restart only so that they drop their log, because this release has no
  option for the 5,000 entries that it keeps.
measured:
  world: program
  version: etcd 3.5.7
  runs: 6
  broken: 4
  finds: 3
  per-run: 3.4 s CPU
  first-find: 4.9 s CPU
  commit: 038f70a4
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nemesis partition:one:n0@0s-4s,kill:quick:n1@2s-2.2s,kill:quick:n2@2.5s-2.7s --with snapshot-count=10 --duration 8s --rate 150 --clients 24 --claims watch-unique --release v3.5.8 --runs 6 --keep-going
  held: 6
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-15271/watch-unique-1-fdd16b.json
  operations: 1197
  faults: 3
  shrunk: true
