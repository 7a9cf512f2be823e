system: raft-wal
kind: bug
title: After one failed write, a node rejects every later entry until it restarts
link: https://github.com/hashicorp/raft-wal/pull/32
dir: bench/engines
file: raftwal.yaml
args: [--world, program, --nemesis, "disk:eio:write:follower@1s-1.5s", --duration, 5s, --rate, "50", --recover-within, 15s, --claims, converges]
runs: 4
affected: v0.4.0
fixed: v0.4.1
claim: converges
evidence:
  log: '(?s:input/output error.*is healed.*non-monotonic append to segment)'
reason: >-
  The follower still fails with the report's error after its disk has healed, because the failed entry remains in the index that it keeps in memory.
tags: [disk, held-out]
hunt:
  setting: linearizable
  claims: [converges, progresses, recovers]
  log: non-monotonic append to segment
  report: 'node \d holds|none succeeded by the end of the run\.'
