# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: After process crashes the cluster forgets a stream and all its messages, even if every write was synced
link: https://github.com/nats-io/nats-server/issues/6888
command: |-
  go -C bench/nats run . run --setting sync-always --arg=--debug --nemesis kill:all@3s-4s --rate 10 --duration 12s --recover-within 20s --claims no-lost-write --release v2.10.22 --runs 4 --keep-going
claim: no-lost-write
evidence:
  - log: 5.550 n0 | [3] 2026/01/01 00:00:11.744765 [INF] Restored 20 messages for stream 'app > KV_assay' in 0s
  - log: 10.487 n1 | [3] 2026/01/01 00:00:16.681952 [DBG] RAFT [GIvRG5Xf - _meta_] Installing snapshot of 0 bytes
  - report: At the end node 0 held nothing, node 1 held nothing, node 2 held nothing.
reason: |-
  As in the report, the only faults are kills, and the stream never returns. The nodes restore its messages from
  disk, so no data was lost in the crash. The new leader of the metadata then distributes an empty snapshot,
  which removes the stream everywhere. In v2.10.23 a new leader no longer sends a snapshot.
measured:
  world: program
  version: nats-server 2.10.22
  runs: 8
  broken: 8
  finds: 8
  per-run: 4.7 s CPU
  first-find: 5.0 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/nats run . run --setting sync-always --arg=--debug --nemesis kill:all@3s-4s --rate 10 --duration 12s --recover-within 20s --claims no-lost-write --release v2.10.23 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-6888/no-lost-write-1-b76a38.json
  operations: 1
  faults: 1
  shrunk: true
