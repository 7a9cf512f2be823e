# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: A leader that steps down during a transfer to a lagging node refuses every request when it leads again
link: https://github.com/hashicorp/raft/issues/696
command: |-
  go -C bench/hraft run . run --nemesis partition:one:n1@0s-5s,action:transfer:n2@1.2s-1.3s,action:transfer:n0@1.8s-1.9s,action:transfer:n1@2.4s-2.5s,action:transfer:n1@3s-3.1s,pause:n2@3.6s-4.2s,action:transfer:n0@8s-8.1s --duration 14s --rate 20 --recover-within 10s --settle 2s --claims recovers --release v1.8.0 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '4.460 fault * action #3 took effect: n0 abandoned the transfer to n1: leadership transfer timeout'
  - log: '23.654 n0 | 2026-01-01T00:00:24.134Z [DEBUG] raft: leadership transfer in progress'
  - report: 'Warning: some keys could not be read back at the end of the run: key "r2" at node 0: GET http://10.0.0.1:8080/kv/r2: 503 Service Unavailable: leadership transfer in progress'
reason: |-
  Node 0 starts a transfer to the isolated node, loses its lease, wins a later election, and still reports a
  transfer in progress long after the faults. The run's stacks.txt shows the goroutine of leadershipTransfer
  blocked on a channel that the ended replication no longer reads.
measured:
  world: program
  runs: 16
  broken: 16
  finds: 16
  per-run: 2.5 s CPU
  first-find: 2.4 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-696/recovers-1-240d8b.json
  operations: 430
  faults: 7
  shrunk: true
