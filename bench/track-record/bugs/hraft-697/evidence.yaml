# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: A follower keeps uncommitted entries past the end of an installed snapshot, and is sent that snapshot again without end
link: https://github.com/hashicorp/raft/issues/697
command: |-
  go -C bench/hraft run . run --nemesis partition:one:leader@0.5s-4s,action:snapshot:leader@2.2s-2.3s --with trailing-logs=18,rpc-timeout=1s --duration 7s --rate 8 --burst 100 --clients 105 --settle 2s --claims converges --release v1.8.0 --runs 4 --keep-going
claim: converges
evidence:
  - log: '5.242 n2 | 2026-01-01T00:00:05.885Z [INFO] raft: Installed remote snapshot'
  - log: '5.944 n2 | 2026-01-01T00:00:06.587Z [WARN] raft: previous log term mis-match: ours=2 remote=3'
reason: |-
  The run takes one snapshot. The former leader installs it at least twenty times, and after each time rejects
  the next entries because its own stale entry at the snapshot's index has another term.
measured:
  world: program
  runs: 4
  broken: 3
  finds: 3
  per-run: 17 s CPU
  first-find: 31 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-697/converges-2-6c8bd7.json
  operations: 593
  faults: 2
  shrunk: true
