# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A requested progress notice overtakes the events that it declares delivered
link: https://github.com/etcd-io/etcd/issues/15220
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis none --duration 3s --rate 300 --clients 12 --claims watch-complete --release v3.5.7 --runs 12 --keep-going
claim: watch-complete
evidence:
  - report: '✗ watch-complete broken Premature progress notice: watch 2 (keys w*, from revision 1) received a progress notice for revision 13 ahead of 15 events, starting with put w4=1 at revision 2; 3 violations in all.'
reason: |-
  The overtaken event arrives later on the same watch, and the run has no fault and no compaction. Only
  requested notices occur, because the periodic ones take ten minutes. The release sends them on a control
  channel that bypasses the queue of events.
measured:
  world: program
  version: etcd 3.5.7
  runs: 12
  broken: 10
  finds: 4
  per-run: 2.2 s CPU
  first-find: 2.9 s CPU
  commit: bfc498b1
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis none --duration 3s --rate 300 --clients 12 --claims watch-complete --release v3.5.8 --runs 12 --keep-going
  held: 12
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-15220/watch-complete-1-256c6d.json
  operations: 71
  faults: 0
  shrunk: true
