# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A cluster of one node acknowledges a write before its log record is synced, and loses it in a power loss.
link: https://github.com/etcd-io/etcd/issues/14370
command: |-
  go -C bench/etcd run . run --nodes 1 --nemesis power:torn:100ms@1x --claims no-lost-write --duration 3s --rate 60 --reads 0.1 --keys 200 --with value-size=1500,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m --release v3.5.4 --runs 6 --keep-going
claim: no-lost-write
evidence:
  - report: '✗ no-lost-write broken Lost write: client 4 wrote 23, but the write is missing at the end. 1 acknowledged write lost.'
  - report: 'Lost to power faults: 753 bytes of "/data/member/wal/0000000000000000-0000000000000000.wal" on node 0.'
reason: |-
  The only fault removes bytes of the WAL that were not synced, and a write that the single node had
  acknowledged is missing afterwards. The reply therefore preceded the sync.
measured:
  world: program
  version: etcd 3.5.4
  runs: 6
  broken: 5
  finds: 5
  per-run: 3.7 s CPU
  first-find: 4.7 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --nodes 1 --nemesis power:torn:100ms@1x --claims no-lost-write --duration 3s --rate 60 --reads 0.1 --keys 200 --with value-size=1500,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m --release v3.5.5 --runs 6 --keep-going
  held: 6
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-14370/no-lost-write-1-e8112d.json
  operations: 7
  faults: 1
  shrunk: true
