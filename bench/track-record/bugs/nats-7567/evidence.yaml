# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: A power loss on one node, between pauses of the others, leaves the replicas with different messages for good
link: https://github.com/nats-io/nats-server/issues/7567
command: |-
  go -C bench/nats run . run --setting default --with ping-interval=1s --nemesis pause:n0@0s-12s,power:n1@11s-12s,pause:n2@11s-24s --rate 10 --duration 40s --recover-within 20s --claims converges --release v2.12.1 --runs 5 --keep-going
claim: converges
evidence:
  - report: 'Lost to power faults: 1,276 bytes of "/data/jetstream/$SYS/_js_/S-R3F-plfCYFMv/msgs/1.blk" on node 1, 464 bytes of "/data/jetstream/app/streams/KV_assay/msgs/1.blk" on node 1.'
  - report: '✗ converges broken Diverged replicas: replicas differ on 4 of 85 keys, first on key "r-once40": node 0 holds nothing and node 2 holds 80 (revision 73).'
reason: |-
  This is the report's schedule on three nodes. Node 1 loses the end of its Raft log and forms a majority with
  node 0, which never had those entries. Node 2 later follows their leader, but keeps the messages that they
  lack. The maintainers name syncing every write as the remedy.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 5
  broken: 5
  finds: 5
  per-run: 4.1 s CPU
  first-find: 3.8 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/nats run . run --setting default --with ping-interval=1s --nemesis pause:n0@0s-12s,power:n1@11s-12s,pause:n2@11s-24s --rate 10 --duration 40s --recover-within 20s --claims converges --setting sync-always --release v2.12.1 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-7567/converges-1-e193d7.json
  operations: 157
  faults: 3
  shrunk: true
