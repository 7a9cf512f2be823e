# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: hashicorp/raft
title: A leader that cannot write its log steps down, and then wins one election after another
link: https://github.com/hashicorp/raft/issues/614
command: |-
  go -C bench/hraft run . run --nodes 5 --nemesis disk:eio:sync:leader:files=log.db@0s-4s,disk:eio:sync:leader:files=log.db@4.5s-8.5s,disk:eio:sync:leader:files=log.db@9s-13s --duration 21s --rate 50 --clients 10 --op-timeout 300ms --recover-within 3s --claims progresses --release v1.8.0 --runs 7 --keep-going
claim: progresses
evidence:
  - log: '2.693 step * step 1 begins: client 4 failed to read through node 4 (GET http://10.0.0.5:8080/kv/r5: 503 Service Unavailable: nod…)'
  - log: 5.331 step * step 3 ends
reason: |-
  During the stall, at least four elections are each followed by the winner's failure to store an entry, and
  only one node has a failing disk. Another node wins eventually, as in the report, so the bound is ten election
  timeouts.
measured:
  world: program
  runs: 7
  broken: 5
  finds: 5
  per-run: 8.7 s CPU
  first-find: 13 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/hraft run . replay ../track-record/bugs/hraft-614/progresses-1-60129f.json
  operations: 1044
  faults: 3
  shrunk: false
