system: hashicorp/raft
kind: bug
title: A leader that cannot write its log steps down, and then wins one election after another
link: https://github.com/hashicorp/raft/issues/614
dir: bench/hraft
args: [--nodes, "5", --nemesis, "disk:eio:sync:leader:files=log.db@0s-4s,disk:eio:sync:leader:files=log.db@4.5s-8.5s,disk:eio:sync:leader:files=log.db@9s-13s",
  --duration, 21s, --rate, "50", --clients, "10", --op-timeout, 300ms, --recover-within, 3s, --claims, progresses]
runs: 7
affected: v1.8.0
claim: progresses
evidence:
  log: 'step 1 begins(?s:.*?election won.*?failed to commit logs){4}(?s:.*)step 3 ends'
reason: >-
  During the stall, at least four elections are each followed by the winner's failure to store an entry, and only one node has a failing disk.
  Another node wins eventually, as in the report, so the bound is ten election timeouts.
tags: [disk]
hunt:
  setting: linearizable
  claims: [progresses]
  log: failed to commit logs
  report: '(?i)\beio\b'
