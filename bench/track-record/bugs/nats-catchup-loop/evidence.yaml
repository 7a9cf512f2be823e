# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: After one partition, the former leader of a stream restarts its catch-up again and again, and is still stale a minute later. It also occurs in local processes.
command: |-
  go -C bench/nats run . run --setting sync-always --nemesis partition:one:leader@1s-8s --with history=2,padding=60000,ping-interval=1s --clients 12 --keys 4 --rate 15 --burst 4 --reads 0.1 --duration 14s --claims converges --release v2.15.3 --runs 90 --keep-going
claim: converges
evidence:
  - log: 50.568 n0 | [3] 2026/01/01 00:00:54.095571 [WRN] RAFT [aVQul9Yd - S-R3F-ERV4XVNd] Expected first catchup entry to be a snapshot and peerstate, will retry
reason: |-
  The node still logs a rejected catch-up 40 s after the partition has healed. In a traced run,
  `processAppendEntry` started and cancelled 550 catch-ups and truncated the log 32 times in a minute, and the
  node applied no entry. The cause is not known, nor whether the loop ever ends. Padding is not required.
  Without options, 7 of 8 runs in local processes on a busy machine broke converges, and one was undecided: `run
  --world local --setting sync-always --workload cas-register --nemesis partition:one:leader@0s-13.5s --clients
  36 --keys 1 --rate 30 --reads 0.1 --duration 24s --claims converges --runs 8 --keep-going`.
measured:
  world: program
  version: nats-server 2.15.3
  runs: 90
  broken: 3
  finds: 3
  per-run: 4.1 s CPU
  first-find: 211 s CPU
  commit: ca97af57
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-catchup-loop/converges-52-a8f884.json
  operations: 223
  faults: 1
  shrunk: true
