system: Redis
kind: limit
title: A primary without persistence restarts empty before the sentinels notice, and its replicas copy that
link: https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/replication.md
dir: examples/redis
file: assay.yaml
args: [--world, local, --with, appendonly=no, --nemesis, kill:now:leader@1x, --rate, "100", --duration, 6s, --recover-within, 10s, --claims, no-lost-write]
runs: 3
affected: "7.0"
fixed-args: [--with, appendonly=yes]
claim: no-lost-write
evidence:
  log: '^ *\d[\d.]* n[12] .*Flushing old data'
  report: 'switch-master`: not seen'
reason: >-
  No failover occurs. After the restart a replica discards its data, which had the lost writes, for a full copy of the primary.
