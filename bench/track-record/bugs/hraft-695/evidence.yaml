# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: A heartbeat of a later term races with the leader's loop, the old leader appends under the new term, and the state machines diverge
link: https://github.com/hashicorp/raft/issues/695
command: |-
  go -C bench/hraft run . run --nemesis clock:timer-drift:-99%:leader@0s-5.3s,partition:one:same@0.1s-4.8s,kill:leader@5.3s-6.5s --with rpc-timeout=100ms --duration 11s --rate 30 --clients 30 --settle 5s --claims invariants --release v1.8.0 --runs 8 --keep-going
claim: invariants
evidence:
  - report: '…m 3` was `10.0.0.2:7000` on node 1 at 6.017398 s, but `10.0.0.2:7000 and 10.0.0.3:7000` on node 2 at 8.023643 s: several nodes acted as the leader of one term; same-entry: `entry 163` was `term 3, digest 564e09ad` on node 0 at 7.039702 s, but `term 3, digest d8774af8` on node 2 at 8.040237 s.'
  - report: '✗ invariants broken Broken invariant: one-leader: `the leader of term 3` was `10.0.0.2:7000` on node 1 at 6.017398 s, but `10.0.0.2:7000 and 10.0.0.3:7000` on node 2 at 8.023643 s: several nodes acted as the leader of one term; same-entry: `entry 163` was `term 3, digest 564e09ad` on node 0 at 7.039702 s, but `term 3, digest d8774af8` on node 2 at 8.040237 s.'
reason: |-
  One node has applied commands of one term from two leaders, and is itself one of them: it appended a command
  under a term that another node won. Its digest of applied commands then differs from the others'. The slow
  timers keep its lease from expiring before the new leader's heartbeat arrives, and the kill keeps that leader
  from overwriting the entry.
measured:
  world: program
  runs: 8
  broken: 3
  finds: 3
  per-run: 1.3 s CPU
  first-find: 2.7 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-695/invariants-2-a03cf8.json
  operations: 256
  faults: 3
  shrunk: true
