system: etcd
kind: limit
title: A node that loses power during the first write to its database file never starts again.
link: https://github.com/etcd-io/etcd/issues/16596
dir: bench/etcd
args: [--nodes, "1", --nemesis, "power:torn:files=db:step=1@boot", --claims, recovers, --duration, 2s, --rate, "30", --start-timeout, 10s]
runs: 4
affected: v3.7.3
claim: recovers
evidence:
  log: 'panic: (failed to open database|assertion failed: Page expected)'
  report: 'bytes of\s+"/data/member/snap/db"'
reason: The only fault tears the write with which bbolt initializes its file, and bbolt rejects the file at the next start.
tags: [disk]
