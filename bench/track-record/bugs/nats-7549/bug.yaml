system: NATS
kind: bug
title: One flipped bit in a block file makes a replica lose acknowledged messages, and the intact majority never repairs it
link: https://github.com/nats-io/nats-server/issues/7549
dir: bench/nats
args: [--setting, sync-always, --nemesis, 'disk:bitflip:count=1:minority:files=KV_assay/msgs/*.blk@4s-5s,kill:stop:same@after=disk',
  --keys, "100", --write-once, "0.5", --reads, "0.1", --rate, "10", --duration, 12s, --recover-within, 20s, --claims, converges]
runs: 5
affected: v2.12.1
claim: converges
evidence:
  report:
    - '1 bit flip in "/data/jetstream/app/streams/KV_assay/msgs/\d+\.blk"'
    - 'node \d holds nothing'
reason: >-
  The only damage is one bit of the stream's block file on one node, which then restarts cleanly. That node answers that an acknowledged
  key does not exist, while the others have it. The report has five replicas, and this row has three. No release repairs the damage:
  v2.15.3 may stop the replica instead, which leaves the claim unknown.
tags: [disk]
hunt:
  unreachable: The subject excepts damaged files from its promises, so a hunt does not check the claim under them.
