system: etcd
kind: bug
title: A transaction that writes and also reads a compacted revision is rejected by the client's member, and applied by the others.
link: https://github.com/etcd-io/etcd/issues/18667
dir: bench/etcd
args: [--workload, txn-append, --nemesis, "action:compact:leader@500ms,link:delay:100ms:follower@0s-3s", --claims, strict-serializable, --duration, 5s, --rate, "40", --keys, "30",
  --recover-within, 2s, --settle, 1s, --with, txn-reads=repeated]
runs: 8
affected: v3.5.5
fixed: v3.7.3
claim: strict-serializable
evidence:
  report:
    - 'Aborted read \(G1a\)'
    - 'failed to do \[.*\] through node \d \(etcdserver:\s+mvcc:\s+required\s+revision\s+has\s+been\s+compacted\)'
reason: >-
  In the counterexample, a client reads a write of the transaction that failed with the compaction error. No node was stopped, and no data was lost.
  The other members drop the reads of a transaction before they check it, which is fixed in 3.7.0.
hunt:
  setting: linearizable
  claims: [strict-serializable, serializable]
  report: 'Aborted read \(G1a\).*required revision has been compacted'
