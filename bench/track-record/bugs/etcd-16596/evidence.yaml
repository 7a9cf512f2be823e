# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A node that loses power during the first write to its database file never starts again.
link: https://github.com/etcd-io/etcd/issues/16596
command: |-
  go -C bench/etcd run . run --nodes 1 --nemesis power:torn:files=db:step=1@boot --claims recovers --duration 2s --rate 30 --start-timeout 10s --release v3.7.3 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '0.052 n0 | panic: failed to open database'
  - report: 'Lost to power faults: 160,768 bytes of "/data/member/snap/db" on node 0.'
reason: |-
  The only fault tears the write with which bbolt initializes its file, and bbolt rejects the file at the next
  start.
measured:
  world: program
  runs: 4
  broken: 3
  finds: 3
  per-run: 0.36 s CPU
  first-find: 0.56 s CPU
  commit: bfc498b1
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-16596/recovers-1-44f213.json
  operations: 0
  faults: 1
  shrunk: true
