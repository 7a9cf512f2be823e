# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A requested progress notice overtakes the events that it declares delivered
link: https://github.com/etcd-io/etcd/issues/15220
command: |-
  go -C bench/etcd run . run --workload watch --nodes 1 --nemesis none --duration 3s --rate 300 --clients 12 --claims watch-complete --release v3.5.7 --runs 12 --keep-going
claim: watch-complete
evidence:
  - report: '✗ watch-complete broken Premature progress notice: watch 25 (keys w*, from revision 152) received a progress notice for revision 170 ahead of 23 events, starting with put w1=153 at revision 152.'
reason: |-
  The overtaken event arrives later on the same watch, and the run has no fault and no compaction. Only
  requested notices occur, because the periodic ones take ten minutes. The release sends them on a control
  channel that bypasses the queue of events.
measured:
  world: program
  version: etcd 3.5.7
  runs: 12
  broken: 10
  finds: 5
  per-run: 3.7 s CPU
  first-find: 16 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload watch --nodes 1 --nemesis none --duration 3s --rate 300 --clients 12 --claims watch-complete --release v3.5.8 --runs 12 --keep-going
  held: 12
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-15220/watch-complete-4-f05ff0.json
  operations: 926
  faults: 0
  shrunk: false
