system: hashicorp/raft
kind: bug
title: A follower keeps uncommitted entries past the end of an installed snapshot, and is sent that snapshot again without end
link: https://github.com/hashicorp/raft/issues/697
dir: bench/hraft
args: [--nemesis, "partition:one:leader@0.5s-4s,action:snapshot:leader@2.2s-2.3s", --with, "trailing-logs=18,rpc-timeout=1s",
  --duration, 7s, --rate, "8", --burst, "100", --clients, "105", --settle, 2s, --claims, converges]
runs: 4
affected: v1.8.0
claim: converges
evidence:
  log: '(?s:Installed remote snapshot.*?previous log term mis-match.*?){20}'
reason: >-
  The run takes one snapshot. The former leader installs it at least twenty times, and after each time rejects the next entries
  because its own stale entry at the snapshot's index has another term.
hunt:
  setting: linearizable
  claims: [converges]
  # With few trailing logs, the follower has compacted its stale entry at the snapshot's index, and logs the second message.
  log: previous log term mis-match|failed to get previous log
  report: '`Installed remote snapshot`: [\d,]{3,} lines'
