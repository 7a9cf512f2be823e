system: NATS
kind: bug
title: After one flipped bit in a snapshot of the metadata, a node takes its replica of a stream for an orphan and deletes it
link: https://github.com/nats-io/nats-server/issues/7556
dir: bench/nats
args: [--setting, sync-always, --nemesis, 'kill:stop:all@0s-1s,disk:bitflip:count=1:minority:files=_meta_/snapshots/*@3s-4s,kill:same@after=disk',
  --rate, "10", --duration, 12s, --recover-within, 40s, --claims, no-forbidden-log]
runs: 5
affected: v2.12.1
fixed: v2.15.3
claim: no-forbidden-log
evidence:
  log:
    - '_meta_\] Snapshot corrupt'
    - 'Detected orphaned stream .app > KV_assay., will cleanup'
reason: >-
  The node discards the corrupt snapshot, continues with the rest of its log, and deletes the stream 30 s later, with the log line of the
  report. The deletion also breaks `converges`. The row uses the log, because since v2.14.0 the node refuses to start and cannot be read.
  The report's cluster also lost its quorum, which these runs do not show.
tags: [disk]
hunt:
  setting: sync-always
  claims: [no-forbidden-log]
  log: ['_meta_\] Snapshot corrupt', Detected orphaned stream]
