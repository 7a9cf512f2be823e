# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A member that is cut off answers serializable reads with stale values.
link: https://etcd.io/docs/latest/learning/api_guarantees
command: |-
  go -C bench/etcd run . run --setting serializable --nemesis partition:one:follower@0s-2s --claims linearizable --duration 4s --rate 40 --op-timeout 200ms --release v3.7.3 --runs 4 --keep-going
claim: linearizable
evidence:
  - report: '✗ linearizable broken Stale read: client 13 read 10, but 16 had been acknowledged 575 ms earlier.'
reason: The same runs hold with linearizable reads.
measured:
  world: program
  version: etcd 3.7.3
  runs: 4
  broken: 4
  finds: 4
  per-run: 1.3 s CPU
  first-find: 1.4 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --setting serializable --nemesis partition:one:follower@0s-2s --claims linearizable --duration 4s --rate 40 --op-timeout 200ms --setting linearizable --release v3.7.3 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-serializable-reads/linearizable-1-8219cb.json
  operations: 12
  faults: 1
  shrunk: true
