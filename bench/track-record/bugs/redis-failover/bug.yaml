system: Redis
kind: limit
title: A primary that is cut off keeps acknowledging writes, and discards them after the failover
link: https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/replication.md
dir: examples/redis
file: assay.yaml
args: [--world, local, --nemesis, partition:leader@0s-7s, --rate, "100", --duration, 12s, --recover-within, 20s, --claims, no-lost-write]
runs: 3
affected: "7.0"
claim: no-lost-write
evidence:
  log: ['\+switch-master', '^ *\d[\d.]* n0 .*Flushing old data']
  report: 'during +partition #0'
reason: >-
  The sentinels promote a replica while the old primary is isolated. It later becomes a replica, and replaces its data with the new primary's.
