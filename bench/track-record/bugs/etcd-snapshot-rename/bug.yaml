system: etcd
kind: unconfirmed
title: A member that loses power soon after it installed a snapshot returns to its old database, and serves it without the snapshot's writes. It was observed only in the simulator.
dir: bench/etcd
args: [--nemesis, "kill:follower@0s-1.5s,power:reorder:same:files=*.snap.db@2.5s-3s", --claims, linearizable, --duration, 5s, --rate, "120", --reads, "0.2", --recover-within, 2s, --settle, 1s,
  --with, snapshot-catchup-entries=1]
runs: 4
affected: v3.7.3
claim: linearizable
evidence:
  log:
    - 'closed old backend file'
    - '"Skipping snapshot backend","consistent-index":[1-9]\d+,"snapshot-index":[1-9]\d+'
  report: 'directory entry of\s+"/data/member/snap/db"'
reason: >-
  OpenSnapshotBackend renames INDEX.snap.db to db and does not sync the directory. The member then closes its old database, and that last commit
  stores the snapshot's consistent index in the old file, because both databases share the commit hook. The power loss undoes only the rename.
  The member finds the old data under the new index, skips the snapshot and continues. In one run it restarted with index 214 and revision 75,
  where the snapshot had index 214 and revision 207. If the member has saved a snapshot of its own meanwhile, it panics instead.
  This needs a file system on which the sync of a file does not make an earlier rename durable, as POSIX allows and as the fix of etcd-22340 assumes.
  It was observed only in the simulator.
tags: [disk]
