# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: After one flipped bit in a snapshot of the metadata, a node takes its replica of a stream for an orphan and deletes it
link: https://github.com/nats-io/nats-server/issues/7556
command: |-
  go -C bench/nats run . run --setting sync-always --nemesis 'kill:stop:all@0s-1s,disk:bitflip:count=1:minority:files=_meta_/snapshots/*@3s-4s,kill:same@after=disk' --rate 10 --duration 12s --recover-within 40s --claims no-forbidden-log --release v2.12.1 --runs 5 --keep-going
claim: no-forbidden-log
evidence:
  - log: 11.662 n1 | [3] 2026/01/01 00:00:14.387827 [WRN] RAFT [GIvRG5Xf - _meta_] Snapshot corrupt, checksums did not match
  - log: 41.762 n1 | [3] 2026/01/01 00:00:44.487837 [WRN] Detected orphaned stream 'app > KV_assay', will cleanup
reason: |-
  The node discards the corrupt snapshot, continues with the rest of its log, and deletes the stream 30 s later,
  with the log line of the report. The deletion also breaks `converges`. The row uses the log, because since
  v2.14.0 the node refuses to start and cannot be read. The report's cluster also lost its quorum, which these
  runs do not show.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 5
  broken: 5
  finds: 5
  per-run: 3.8 s CPU
  first-find: 3.4 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/nats run . run --setting sync-always --nemesis 'kill:stop:all@0s-1s,disk:bitflip:count=1:minority:files=_meta_/snapshots/*@3s-4s,kill:same@after=disk' --rate 10 --duration 12s --recover-within 40s --claims no-forbidden-log --release v2.15.3 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-7556/no-forbidden-log-1-fa4782.json
  operations: 212
  faults: 3
  shrunk: true
