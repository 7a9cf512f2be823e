# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: A leader whose disk hangs keeps sending heartbeats, so no other node is elected and nothing is served
link: https://github.com/hashicorp/raft/issues/503
command: |-
  go -C bench/hraft run . run --nemesis disk:hang:leader@0.5s-10.5s --duration 18s --rate 20 --recover-within 8s --claims progresses --release v1.8.0 --runs 4 --keep-going
claim: progresses
evidence:
  - log: '2.755 fault * disk #0 (hang n0 on write, sync; leader n0) begins'
  - log: '12.755 heal * disk #0 (hang n0 on write, sync; leader n0) is healed'
reason: |-
  No node logs anything between the start and the end of the hang. The followers never reach their heartbeat
  timeout of 300 ms and the leader never loses its lease, so heartbeats continue for 10 s while every operation
  fails.
measured:
  world: program
  runs: 4
  broken: 4
  finds: 4
  per-run: 2.6 s CPU
  first-find: 2.5 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-503/progresses-3-ca97d5.json
  operations: 10
  faults: 1
  shrunk: true
