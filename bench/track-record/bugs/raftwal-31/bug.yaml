system: raft-wal
kind: bug
title: A node that has removed conflicting entries from the end of its log cannot read that log after a restart
link: https://github.com/hashicorp/raft-wal/issues/31
dir: bench/engines
file: raftwal.yaml
args: [--world, program, --nemesis, "partition:one:leader@0s-1.5s,kill:same@3s-3.2s", --duration, 6s, --rate, "50", --recover-within, 5s,
  --claims, recovers]
runs: 4
affected: v0.4.0
fixed: v0.4.1
claim: recovers
evidence:
  log: '(?s:clearing log suffix.*panic: sealed segment has no index block)'
reason: >-
  The former leader logs the truncation, and panics at its next start with the error of the report.
  The truncation marks the last segment as sealed without writing its index.
tags: [held-out]
hunt:
  setting: linearizable
  claims: [recovers, no-crash]
  log: [clearing log suffix, 'panic: sealed segment has no index block']
