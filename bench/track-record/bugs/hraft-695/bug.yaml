system: hashicorp/raft
kind: bug
title: A heartbeat of a later term races with the leader's loop, the old leader appends under the new term, and the state machines diverge
link: https://github.com/hashicorp/raft/issues/695
dir: bench/hraft
args: [--nemesis, "clock:timer-drift:-99%:leader@0s-5.3s,partition:one:same@0.1s-4.8s,kill:leader@5.3s-6.5s", --with, rpc-timeout=100ms,
  --duration, 11s, --rate, "30", --clients, "30", --settle, 5s, --claims, invariants]
runs: 8
affected: v1.8.0
claim: invariants
evidence:
  report:
    - 'same-entry: `entry \d+` was `term \d+, digest'
    - '(?:\.1:7000 and \S+|and \S+\.1:7000)` on node 0|(?:\.2:7000 and \S+|and \S+\.2:7000)` on node 1|(?:\.3:7000 and \S+|and \S+\.3:7000)` on node 2'
reason: >-
  One node has applied commands of one term from two leaders, and is itself one of them: it appended a command under a term that another node won.
  Its digest of applied commands then differs from the others'. The slow timers keep its lease from expiring before the new leader's heartbeat arrives,
  and the kill keeps that leader from overwriting the entry.
hunt:
  setting: linearizable
  claims: [invariants]
  report:
    - 'one-leader: `the leader of term|\d:7000 and \S+:7000'
    - timers drift
