system: hashicorp/raft
kind: bug
title: A leader whose disk hangs keeps sending heartbeats, so no other node is elected and nothing is served
link: https://github.com/hashicorp/raft/issues/503
dir: bench/hraft
args: [--nemesis, "disk:hang:leader@0.5s-10.5s", --duration, 18s, --rate, "20", --recover-within, 8s, --claims, progresses]
runs: 4
affected: v1.8.0
claim: progresses
evidence:
  log: '\(hang n\d .*leader n\d\) begins\n(?:.* (?:fault|step) +\* .*\n)+.* heal +\* disk'
reason: >-
  No node logs anything between the start and the end of the hang. The followers never reach their heartbeat timeout of 300 ms and the leader
  never loses its lease, so heartbeats continue for 10 s while every operation fails.
tags: [disk]
hunt:
  setting: linearizable
  claims: [progresses]
  report: '\(hang n\d.*leader n\d'
