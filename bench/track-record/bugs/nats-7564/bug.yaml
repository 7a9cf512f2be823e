system: NATS
kind: limit
title: By default files are synced every two minutes, so a power loss on all nodes loses acknowledged writes
link: https://github.com/nats-io/nats-server/issues/7564
dir: bench/nats
args: [--setting, default, --nemesis, power:all@3s-4s, --rate, "10", --duration, 12s, --recover-within, 20s, --claims, no-lost-write]
runs: 5
affected: v2.12.1
fixed-args: [--setting, sync-always]
claim: no-lost-write
evidence:
  report: 'bytes of "/data/jetstream/\$SYS/_js_/S-R3F-\w+/msgs/\d+\.blk"'
reason: >-
  The power loss removes the unsynced end of the stream's Raft log. The setting `sync-always` differs only in `sync_interval: always`.
tags: [disk]
