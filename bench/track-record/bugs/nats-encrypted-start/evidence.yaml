# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: With encryption, a server that is killed during its shutdown may fail to start again. It also occurs in local processes.
command: |-
  go -C bench/nats run . run --setting sync-always --workload watch --with cipher=aes --nemesis kill:stop:all:grace=1ms --duration 2s --claims no-crash --release v2.15.3 --runs 10 --keep-going
claim: no-crash
evidence:
  - log: '0.655 n2 | [3] 2026/01/01 00:00:08.855821 [FTL] Can''t start JetStream: corrupt state file'
reason: |-
  The server gets SIGTERM, and SIGKILL a millisecond later. No disk fault is injected, yet it cannot open the
  file store of its metadata, and exits. The cause is not known. With `--world local`, 2 of 24 runs ended in the
  same way. Without encryption, 16 runs held in each world. The project's issues have similar failures of older
  releases, such as 4195, but we found no report of this one.
measured:
  world: program
  version: nats-server 2.15.3
  runs: 10
  broken: 4
  finds: 4
  per-run: 4.9 s CPU
  first-find: 23 s CPU
  commit: e7becb05
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-encrypted-start/no-crash-4-b8d5f6.json
  operations: 82
  faults: 1
  shrunk: true
