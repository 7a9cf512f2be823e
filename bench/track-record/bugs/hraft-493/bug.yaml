system: hashicorp/raft
kind: bug
title: After a leadership transfer that fails, the leader refuses every request
link: https://github.com/hashicorp/raft/pull/493
dir: bench/hraft
args: [--nemesis, "disk:hang:follower@0.5s-3s,action:transfer:same@1.5s-1.6s", --duration, 6s, --rate, "30", --recover-within, 10s, --settle, 2s, --claims, recovers]
runs: 5
affected: v1.3.6
fixed: v1.3.7
claim: recovers
evidence:
  log: 'abandoned the transfer to n\d: leadership transfer timeout(?s:.*)phase "recovery" begins(?s:.*)leadership transfer in progress'
  report: 'leadership transfer in progress'
reason: >-
  The only transfer of the run times out, and its leader still reports a transfer in progress long after the faults.
  The fix clears that flag however a transfer ends.
hunt:
  setting: linearizable
  claims: [recovers, progresses]
  log: leadership transfer timeout
  report: leadership transfer in progress
