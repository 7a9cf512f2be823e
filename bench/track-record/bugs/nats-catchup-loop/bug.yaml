system: NATS
kind: unconfirmed
title: After one partition, the former leader of a stream restarts its catch-up again and again, and is still stale a minute later. It also occurs in local processes.
dir: bench/nats
args: [--setting, sync-always, --nemesis, 'partition:one:leader@1s-8s', --with, 'history=2,padding=60000,ping-interval=1s',
  --clients, "12", --keys, "4", --rate, "15", --burst, "4", --reads, "0.1", --duration, 14s, --claims, converges]
runs: 90
affected: v2.15.3
claim: converges
evidence:
  log: '^ *[5-9]\d\.\d+ .*Expected first catchup entry to be a snapshot and peerstate, will retry'
reason: >-
  The node still logs a rejected catch-up 40 s after the partition has healed. In a traced run, `processAppendEntry` started and
  cancelled 550 catch-ups and truncated the log 32 times in a minute, and the node applied no entry. The cause is not known,
  nor whether the loop ever ends.
  Padding is not required. Without options, 7 of 8 runs in local processes on a busy machine broke converges, and one was
  undecided: `run --world local --setting sync-always --workload cas-register --nemesis partition:one:leader@0s-13.5s
  --clients 36 --keys 1 --rate 30 --reads 0.1 --duration 24s --claims converges --runs 8 --keep-going`.
