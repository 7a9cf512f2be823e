system: NATS
kind: unconfirmed
title: With encryption, a server that is killed during its shutdown may fail to start again. It also occurs in local processes.
dir: bench/nats
args: [--setting, sync-always, --workload, watch, --with, cipher=aes, --nemesis, 'kill:stop:all:grace=1ms',
  --duration, 2s, --claims, no-crash]
runs: 10
affected: v2.15.3
claim: no-crash
evidence:
  log: "Can't start JetStream: corrupt state file"
reason: >-
  The server gets SIGTERM, and SIGKILL a millisecond later. No disk fault is injected, yet it cannot open the file store of its
  metadata, and exits. The cause is not known. With `--world local`, 2 of 24 runs ended in the same way. Without encryption,
  16 runs held in each world. The project's issues have similar failures of older releases, such as 4195, but we found no report of this one.
