# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: Any replica may answer a get from a bucket, so a client can miss its own write
link: https://github.com/nats-io/nats-server/issues/6557
command: |-
  go -C bench/nats run . run --setting direct --nemesis none --clients 1 --keys 1 --write-once 0 --rate 0 --duration 8s --claims read-your-writes --release v2.12.1 --runs 4 --keep-going
claim: read-your-writes
evidence:
  - report: No faults.
reason: |-
  There is one client and no fault. The setting `sync-always` differs only in sending each get to the stream's
  leader.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 4
  broken: 3
  finds: 3
  per-run: 3.3 s CPU
  first-find: 3.3 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/nats run . run --setting direct --nemesis none --clients 1 --keys 1 --write-once 0 --rate 0 --duration 8s --claims read-your-writes --setting sync-always --release v2.12.1 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-6557/read-your-writes-1-ee68d4.json
  operations: 672
  faults: 0
  shrunk: true
