# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A transaction that writes and also reads a compacted revision is rejected by the client's member, and applied by the others.
link: https://github.com/etcd-io/etcd/issues/18667
command: |-
  go -C bench/etcd run . run --workload txn-append --nemesis action:compact:leader@500ms,link:delay:100ms:follower@0s-3s --claims strict-serializable --duration 5s --rate 40 --keys 30 --recover-within 2s --settle 1s --with txn-reads=repeated --release v3.5.5 --runs 8 --keep-going
claim: strict-serializable
evidence:
  - report: '✗ strict-serializable broken Aborted read (G1a): a transaction read a write of an aborted transaction. This affected 141 of 176 transactions. Every level is refuted.'
  - report: '1. 0.695–0.730 s T24: client 3 failed to do [r k15 [], append k6 27, append k9 28, append k12 29] through node 0 (etcdserver: mvcc: required revision has been compacted)'
reason: |-
  In the counterexample, a client reads a write of the transaction that failed with the compaction error. No
  node was stopped, and no data was lost. The other members drop the reads of a transaction before they check
  it, which is fixed in 3.7.0.
measured:
  world: program
  version: etcd 3.5.5
  runs: 8
  broken: 3
  finds: 3
  per-run: 2.6 s CPU
  first-find: 12 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --workload txn-append --nemesis action:compact:leader@500ms,link:delay:100ms:follower@0s-3s --claims strict-serializable --duration 5s --rate 40 --keys 30 --recover-within 2s --settle 1s --with txn-reads=repeated --release v3.7.3 --runs 8 --keep-going
  held: 8
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-18667/strict-serializable-5-2cbe7c.json
  operations: 42
  faults: 1
  shrunk: true
