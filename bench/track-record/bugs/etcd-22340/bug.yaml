system: etcd
kind: bug
title: A member that loses power soon after it received a snapshot lacks the snapshot's file, and panics at every start.
link: https://github.com/etcd-io/etcd/issues/22340
dir: bench/etcd
args: [--nemesis, "kill:follower@0s-1.5s,power:reorder:same:files=*t*@3s-3.5s", --claims, no-crash, --duration, 7s, --rate, "30", --reads, "0.1", --recover-within, 3s, --start-timeout, 5s,
  --with, "snapshot-count=10,snapshot-catchup-entries=1"]
runs: 14
affected: v3.7.1
fixed: v3.7.3
claim: no-crash
evidence:
  log: 'failed to recover v3 backend from snapshot.*snapshot file doesn''t exist'
  report: 'directory entry of\s+"/data/member/snap/[0-9a-f]+\.snap\.db"'
reason: >-
  The power loss undoes the rename of the received file to its name INDEX.snap.db, which the fix makes durable, and the panic is the published one.
  The pattern *t* selects temporary files. It excludes the later rename from INDEX.snap.db to db, which 3.7.3 does not make durable either: see etcd-snapshot-rename.
tags: [disk]
hunt:
  setting: linearizable
  claims: [no-crash]
  log: failed to recover v3 backend from snapshot.*snapshot file doesn't exist
