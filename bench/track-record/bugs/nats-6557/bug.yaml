system: NATS
kind: limit
title: Any replica may answer a get from a bucket, so a client can miss its own write
link: https://github.com/nats-io/nats-server/issues/6557
dir: bench/nats
args: [--setting, direct, --nemesis, none, --clients, "1", --keys, "1", --write-once, "0", --rate, "0", --duration, 8s, --claims, read-your-writes]
runs: 4
affected: v2.12.1
fixed-args: [--setting, sync-always]
claim: read-your-writes
evidence:
  report: '^No faults'
reason: >-
  There is one client and no fault. The setting `sync-always` differs only in sending each get to the stream's leader.
