# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: raft-wal
title: After one failed write, a node rejects every later entry until it restarts
link: https://github.com/hashicorp/raft-wal/pull/32
command: |-
  go run ./cmd/assay run -f bench/engines/raftwal.yaml --world program --nemesis disk:eio:write:follower@1s-1.5s --duration 5s --rate 50 --recover-within 15s --claims converges --release v0.4.0 --runs 4 --keep-going
claim: converges
evidence:
  - log: '1.678 n0 | 2026-01-01T00:00:02.176Z [ERROR] raft: failed to append to logs: error="write /data/00000000000000000001-0000000000000000.wal: input/output error"'
  - log: '11.959 n0 | 2026-01-01T00:00:12.457Z [ERROR] raft: failed to append to logs: error="non-monotonic append to segment with BaseIndex=1. Entry index 102, expected 103"'
reason: |-
  The follower still fails with the report's error after its disk has healed, because the failed entry remains
  in the index that it keeps in memory.
measured:
  world: program
  version: Go package in raftwal
  runs: 4
  broken: 4
  finds: 4
  per-run: 0.92 s CPU
  first-find: 0.93 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f bench/engines/raftwal.yaml --world program --nemesis disk:eio:write:follower@1s-1.5s --duration 5s --rate 50 --recover-within 15s --claims converges --release v0.4.1 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go run ./cmd/assay replay -f bench/engines/raftwal.yaml bench/track-record/bugs/raftwal-32/converges-1-b580ba.json
  operations: 7
  faults: 1
  shrunk: true
