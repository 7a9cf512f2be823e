# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: bbolt
title: With `NoFreelistSync`, rolling back a writable transaction panics
link: https://github.com/etcd-io/bbolt/issues/152
command: |-
  go run ./cmd/assay run -f bench/engines/bbolt.yaml --world program --nemesis none --with no_freelist_sync=true --duration 2s --claims no-forbidden-log --release v1.3.2 --runs 3 --keep-going
claim: no-forbidden-log
evidence:
  - log: '0.013 n0 | 2026/01/01 00:00:00 http: panic serving 10.0.0.2:32774: runtime error: index out of range [18446744073709547520] with length 281474976710655'
  - log: n0 | go.etcd.io/bbolt@v1.3.2/db.go:880
  - log: n0 | go.etcd.io/bbolt@v1.3.2/tx.go:267 +0x1d
reason: |-
  The panic has the file names and line numbers of the report. A compare-and-set that finds another value rolls
  back its transaction, which reloads a list of free pages that was never stored.
measured:
  world: program
  version: Go package in bbolt
  runs: 7
  broken: 7
  finds: 7
  per-run: 0.089 s CPU
  first-find: 0.086 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f bench/engines/bbolt.yaml --world program --nemesis none --with no_freelist_sync=true --duration 2s --claims no-forbidden-log --release v1.3.3 --runs 3 --keep-going
  held: 3
regression-case:
  command: |-
    go run ./cmd/assay replay -f bench/engines/bbolt.yaml bench/track-record/bugs/bbolt-152/no-forbidden-log-1-35a185.json
  operations: 8
  faults: 0
  shrunk: true
