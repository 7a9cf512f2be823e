# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: BuntDB
title: The database does not open if its last command is incomplete
link: https://github.com/tidwall/buntdb/issues/71
command: |-
  go run ./cmd/assay run -f bench/engines/buntdb.yaml --world program --nemesis power:torn@1x --duration 4s --recover-within 3s --claims recovers --release v1.1.2 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '1.718 n0 | 2026/01/01 00:00:01 opening the database: unexpected EOF'
  - report: 'preceded by power #0 (torn: n0), 0.537–1.718 s, on node 0; lost: 20 bytes of "/data/kv.db" on node 0'
reason: |-
  The only fault tears the last write, which was not yet synced or acknowledged. Loading then reaches the end of
  the file within a command. The fix is in v1.2.1.
measured:
  world: program
  version: Go package in buntdb
  runs: 8
  broken: 8
  finds: 4
  per-run: 0.28 s CPU
  first-find: 0.20 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f bench/engines/buntdb.yaml --world program --nemesis power:torn@1x --duration 4s --recover-within 3s --claims recovers --release v1.3.2 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go run ./cmd/assay replay -f bench/engines/buntdb.yaml bench/track-record/bugs/buntdb-71/recovers-1-9608f9.json
  operations: 90
  faults: 1
  shrunk: true
