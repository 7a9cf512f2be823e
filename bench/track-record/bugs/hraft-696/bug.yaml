system: hashicorp/raft
kind: bug
title: A leader that steps down during a transfer to a lagging node refuses every request when it leads again
link: https://github.com/hashicorp/raft/issues/696
dir: bench/hraft
args: [--nemesis, "partition:one:n1@0s-5s,action:transfer:n2@1.2s-1.3s,action:transfer:n0@1.8s-1.9s,action:transfer:n1@2.4s-2.5s,action:transfer:n1@3s-3.1s,pause:n2@3.6s-4.2s,action:transfer:n0@8s-8.1s",
  --duration, 14s, --rate, "20", --recover-within, 10s, --settle, 2s, --claims, recovers]
runs: 4
affected: v1.8.0
claim: recovers
evidence:
  log: 'n0 abandoned the transfer to n1(?s:.*)n0 .*stepping down(?s:.*)n0 .*election won(?s:.*)phase "recovery" begins(?s:.*)n0 .*leadership transfer in progress'
  report: 'leadership transfer in progress'
reason: >-
  Node 0 starts a transfer to the isolated node, loses its lease, wins a later election, and still reports a transfer in progress long after the faults.
  The run's stacks.txt shows the goroutine of leadershipTransfer blocked on a channel that the ended replication no longer reads.
hunt:
  setting: linearizable
  claims: [recovers, progresses]
  # The leader need not log that it steps down: a later term or a pause can depose it too.
  report: leadership transfer in progress
