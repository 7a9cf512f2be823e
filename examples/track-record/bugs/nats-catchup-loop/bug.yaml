system: NATS
kind: unconfirmed
title: After one partition, the former leader of a stream restarts its catch-up again and again, and is still stale a minute later. It was observed only in the simulator.
dir: examples/nats
args: [--setting, sync-always, --nemesis, 'partition:one:leader@1s-8s', --with, 'history=2,padding=60000,ping-interval=1s',
  --clients, "12", --keys, "4", --rate, "15", --burst, "4", --reads, "0.1", --duration, 14s, --claims, converges]
runs: 30
affected: v2.15.3
claim: converges
evidence:
  log: '^ *[5-9]\d\.\d+ .*Expected first catchup entry to be a snapshot and peerstate, will retry'
reason: >-
  The node still logs a rejected catch-up 40 s after the partition has healed. In a traced run, `processAppendEntry` started and
  cancelled 550 catch-ups and truncated the log 32 times in a minute, and the node applied no entry. The cause is not known,
  nor whether the loop ever ends.
