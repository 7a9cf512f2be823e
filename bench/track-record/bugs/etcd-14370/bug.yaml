system: etcd
kind: bug
title: A cluster of one node acknowledges a write before its log record is synced, and loses it in a power loss.
link: https://github.com/etcd-io/etcd/issues/14370
dir: bench/etcd
args: [--nodes, "1", --nemesis, "power:torn:100ms@1x", --claims, no-lost-write, --duration, 3s, --rate, "60", --reads, "0.1", --keys, "200",
  --with, "value-size=1500,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m"]
runs: 6
affected: v3.5.4
fixed: v3.5.5
claim: no-lost-write
evidence:
  report:
    - 'Lost write: \w+ \d+ wrote \d+'
    - 'Lost to power faults: .*bytes of "/data/member/wal/[0-9a-f-]+\.wal" on node 0'
reason: >-
  The only fault removes bytes of the WAL that were not synced, and a write that the single node had acknowledged is missing afterwards.
  The reply therefore preceded the sync.
tags: [disk]
hunt:
  setting: linearizable
  claims: [no-lost-write, linearizable, strict-serializable, monotonic-revisions]
  report: ['on 1 node with', 'Lost to power faults: .*\.wal" on node 0']
