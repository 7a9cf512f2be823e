# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: One flipped bit in a block file makes a replica lose acknowledged messages, and the intact majority never repairs it
link: https://github.com/nats-io/nats-server/issues/7549
command: |-
  go -C bench/nats run . run --setting sync-always --nemesis 'disk:bitflip:count=1:minority:files=KV_assay/msgs/*.blk@4s-5s,kill:stop:same@after=disk' --keys 100 --write-once 0.5 --reads 0.1 --rate 10 --duration 12s --recover-within 20s --claims converges --release v2.12.1 --runs 5 --keep-going
claim: converges
evidence:
  - report: 'Hit by disk faults: 1 bit flip in "/data/jetstream/app/streams/KV_assay/msgs/1.blk" on node 0 at offset 315.'
  - report: '✗ converges broken Diverged replicas: replicas differ on 1 of 120 keys, first on key "r-once5": node 0 holds nothing and node 1 holds 7 (revision 7).'
reason: |-
  The only damage is one bit of the stream's block file on one node, which then restarts cleanly. That node
  answers that an acknowledged key does not exist, while the others have it. The report has five replicas, and
  this row has three. No release repairs the damage: v2.15.3 may stop the replica instead, which leaves the
  claim unknown.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 5
  broken: 5
  finds: 5
  per-run: 3.5 s CPU
  first-find: 4.2 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-7549/converges-1-0072cc.json
  operations: 7
  faults: 2
  shrunk: true
