# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: By default files are synced every two minutes, so a power loss on all nodes loses acknowledged writes
link: https://github.com/nats-io/nats-server/issues/7564
command: |-
  go -C bench/nats run . run --setting default --nemesis power:all@3s-4s --rate 10 --duration 12s --recover-within 20s --claims no-lost-write --release v2.12.1 --runs 5 --keep-going
claim: no-lost-write
evidence:
  - report: 'Lost to power faults: 2,893 bytes of "/data/jetstream/$SYS/_js_/S-R3F-plfCYFMv/msgs/1.blk" on node 2, 1,773 bytes of "/data/jetstream/$SYS/_js_/S-R3F-plfCYFMv/msgs/1.blk" on node 1, 966 bytes of "/data/jetstream/$SYS/_js_/S-R3F-plfCYFMv/msgs/1.blk" on node 0, and 3 more files.'
reason: |-
  The power loss removes the unsynced end of the stream's Raft log. The setting `sync-always` differs only in
  `sync_interval: always`.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 5
  broken: 4
  finds: 4
  per-run: 3.7 s CPU
  first-find: 3.7 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/nats run . run --setting default --nemesis power:all@3s-4s --rate 10 --duration 12s --recover-within 20s --claims no-lost-write --setting sync-always --release v2.12.1 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-7564/no-lost-write-1-836e43.json
  operations: 10
  faults: 1
  shrunk: true
