# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: After a leadership transfer that fails, the leader refuses every request
link: https://github.com/hashicorp/raft/pull/493
command: |-
  go -C bench/hraft run . run --nemesis disk:hang:follower@0.5s-3s,action:transfer:same@1.5s-1.6s --duration 6s --rate 30 --recover-within 10s --settle 2s --claims recovers --release v1.3.6 --runs 5 --keep-going
claim: recovers
evidence:
  - log: '2.558 fault * action #1 took effect: n0 abandoned the transfer to n1: leadership transfer timeout'
  - log: '17.063 n0 | 2026-01-01T00:00:17.542Z [DEBUG] raft: leadership transfer in progress'
  - report: 'Warning: some keys could not be read back at the end of the run: key "r-once2" at node 0: GET http://10.0.0.1:8080/kv/r-once2: 503 Service Unavailable: leadership transfer in progress'
reason: |-
  The only transfer of the run times out, and its leader still reports a transfer in progress long after the
  faults. The fix clears that flag however a transfer ends.
measured:
  world: program
  runs: 13
  broken: 13
  finds: 13
  per-run: 2.1 s CPU
  first-find: 2.0 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/hraft run . run --nemesis disk:hang:follower@0.5s-3s,action:transfer:same@1.5s-1.6s --duration 6s --rate 30 --recover-within 10s --settle 2s --claims recovers --release v1.3.7 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-493/recovers-1-09cbc0.json
  operations: 89
  faults: 2
  shrunk: true
