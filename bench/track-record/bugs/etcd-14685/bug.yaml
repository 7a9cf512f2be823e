system: etcd
kind: bug
title: A member that crashes between a defragmentation and its next commit applies log entries twice, and its revisions differ from then on.
link: https://github.com/etcd-io/etcd/pull/14685
dir: bench/etcd
args: [--nemesis, "action:defragment@1x,kill:same@after=action", --claims, invariants, --duration, 4s, --rate, "30", --reads, "0.1", --with, backend-batch-interval=5s]
runs: 6
affected: v3.5.5
fixed: v3.5.7
claim: invariants
evidence:
  log: 'finished defragmenting directory'
  report: 'same-revisions: .* one change has two revisions'
reason: >-
  Defragmentation commits the pending changes without the index of the last applied entry, so the killed member replays entries that its database
  already has. The same run with a compaction in place of the defragmentation holds on 3.5.5. The fix is in 3.5.6.
hunt:
  setting: linearizable
  claims: [invariants]
  log: finished defragmenting directory
  report: 'same-revisions: .* one change has two revisions'
  # etcd-18667 and etcd-snapshot-rename make the revisions differ too.
  except: ['^txn.*txn-reads=(repeated|per-operation).*action:compact', 'power:reorder']
