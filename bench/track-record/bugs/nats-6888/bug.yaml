system: NATS
kind: bug
title: After process crashes the cluster forgets a stream and all its messages, even if every write was synced
link: https://github.com/nats-io/nats-server/issues/6888
dir: bench/nats
args: [--setting, sync-always, --arg=--debug, --nemesis, kill:all@3s-4s, --rate, "10", --duration, 12s, --recover-within, 20s, --claims, no-lost-write]
runs: 4
affected: v2.10.22
fixed: v2.10.23
claim: no-lost-write
evidence:
  log:
    - 'Restored [1-9]\d* messages for stream'
    - '^ *\d+\.\d+ n\d .*_meta_\] Installing snapshot of 0 bytes'
  report: 'node 0 held nothing, node 1 held nothing, node 2 held nothing'
reason: >-
  As in the report, the only faults are kills, and the stream never returns. The nodes restore its messages from disk, so no data was
  lost in the crash. The new leader of the metadata then distributes an empty snapshot, which removes the stream everywhere.
  In v2.10.23 a new leader no longer sends a snapshot.
hunt:
  setting: sync-always
  claims: [no-lost-write]
  log: 'Restored [1-9]\d* messages for stream'
  report: node 0 held nothing, node 1 held nothing, node 2 held nothing
