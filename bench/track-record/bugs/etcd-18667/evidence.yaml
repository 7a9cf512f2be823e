# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A transaction that writes and also reads a compacted revision is rejected by the client's member, and applied by the others.
link: https://github.com/etcd-io/etcd/issues/18667
command: |-
  go -C bench/etcd run . run --workload txn-append --nemesis action:compact:leader@500ms,link:delay:100ms:follower@0s-3s --claims strict-serializable --duration 5s --rate 40 --keys 30 --recover-within 2s --settle 1s --with txn-reads=repeated --release v3.5.5 --runs 8 --keep-going
claim: strict-serializable
evidence:
  - report: '✗ strict-serializable broken Aborted read (G1a): a transaction read a write of an aborted transaction. 146 of 196 transactions broken (68–80 %). Every level is refuted.'
  - report: '1. 1.070–1.374 s T39: process 0 failed to do [append k0 51] through node 0 (etcdserver: mvcc: required revision has been compacted)'
reason: |-
  In the counterexample, a client reads a write of the transaction that failed with the compaction error. No
  node was stopped, and no data was lost. The other members drop the reads of a transaction before they check
  it, which is fixed in 3.7.0.
measured:
  world: program
  version: etcd 3.5.5
  runs: 8
  broken: 6
  finds: 3
  per-run: 3.1 s CPU
  first-find: 11 s CPU
  commit: 038f70a4
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/etcd run . run --workload txn-append --nemesis action:compact:leader@500ms,link:delay:100ms:follower@0s-3s --claims strict-serializable --duration 5s --rate 40 --keys 30 --recover-within 2s --settle 1s --with txn-reads=repeated --release v3.7.3 --runs 8 --keep-going
  held: 8
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-18667/strict-serializable-3-08981c.json
  operations: 75
  faults: 3
  shrunk: true
