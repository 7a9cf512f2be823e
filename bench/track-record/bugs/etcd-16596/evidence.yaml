# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A node that loses power during the first write to its database file never starts again.
link: https://github.com/etcd-io/etcd/issues/16596
command: |-
  go -C bench/etcd run . run --nodes 1 --nemesis power:torn:files=db:step=1@boot --claims recovers --duration 2s --rate 30 --start-timeout 10s --release v3.7.3 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '0.052 n0 | panic: assertion failed: Page expected to be: 3, but self identifies as 0'
  - report: 'Lost to power faults: 7,168 bytes of "/data/member/snap/db" on node 0.'
reason: |-
  The only fault tears the write with which bbolt initializes its file, and bbolt rejects the file at the next
  start.
measured:
  world: program
  runs: 4
  broken: 3
  finds: 3
  per-run: 0.52 s CPU
  first-find: 0.83 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-16596/recovers-1-d08bcc.json
  operations: 0
  faults: 1
  shrunk: true
