# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: raft-wal
title: A node that has removed conflicting entries from the end of its log cannot read that log after a restart
link: https://github.com/hashicorp/raft-wal/issues/31
command: |-
  go run ./cmd/assay run -f bench/engines/raftwal.yaml --world program --nemesis partition:one:leader@0s-1.5s,kill:same@3s-3.2s --duration 6s --rate 50 --recover-within 5s --claims recovers --release v0.4.0 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '2.460 n2 | 2026-01-01T00:00:02.958Z [WARN] raft: clearing log suffix: from=56 to=57'
  - log: '4.005 n2 | panic: sealed segment has no index block'
reason: |-
  The former leader logs the truncation, and panics at its next start with the error of the report. The
  truncation marks the last segment as sealed without writing its index.
measured:
  world: program
  version: Go package in raftwal
  runs: 4
  broken: 4
  finds: 4
  per-run: 1.1 s CPU
  first-find: 1.4 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f bench/engines/raftwal.yaml --world program --nemesis partition:one:leader@0s-1.5s,kill:same@3s-3.2s --duration 6s --rate 50 --recover-within 5s --claims recovers --release v0.4.1 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go run ./cmd/assay replay -f bench/engines/raftwal.yaml bench/track-record/bugs/raftwal-31/recovers-1-7a9811.json
  operations: 136
  faults: 2
  shrunk: true
