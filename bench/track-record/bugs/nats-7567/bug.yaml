system: NATS
kind: bug
title: A power loss on one node, between pauses of the others, leaves the replicas with different messages for good
link: https://github.com/nats-io/nats-server/issues/7567
dir: bench/nats
args: [--setting, default, --with, ping-interval=1s, --nemesis, 'pause:n0@0s-12s,power:n1@11s-12s,pause:n2@11s-24s',
  --rate, "10", --duration, 40s, --recover-within, 20s, --claims, converges]
runs: 5
affected: v2.12.1
fixed-args: [--setting, sync-always]
claim: converges
evidence:
  report:
    - 'bytes of "/data/jetstream/\$SYS/_js_/S-R3F-\w+/msgs/\d+\.blk" on node 1'
    - 'node 0 holds .* and node 2 holds'
reason: >-
  This is the report's schedule on three nodes. Node 1 loses the end of its Raft log and forms a majority with node 0, which never had
  those entries. Node 2 later follows their leader, but keeps the messages that they lack. The maintainers name syncing every write as the remedy.
tags: [disk]
hunt:
  setting: default
  claims: [converges]
  report: ['bytes of "/data/jetstream/\$SYS/_js_/S-R\dF-\w+/msgs/\d+\.blk"', 'node \d holds .* and node \d holds']
