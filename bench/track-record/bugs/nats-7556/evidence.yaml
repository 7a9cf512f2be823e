# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: After one flipped bit in a snapshot of the metadata, a node takes its replica of a stream for an orphan and deletes it
link: https://github.com/nats-io/nats-server/issues/7556
command: |-
  go -C bench/nats run . run --setting sync-always --nemesis 'kill:stop:all@0s-1s,disk:bitflip:count=1:minority:files=_meta_/snapshots/*@3s-4s,kill:same@after=disk' --rate 10 --duration 12s --recover-within 40s --claims no-forbidden-log --release v2.12.1 --runs 5 --keep-going
claim: no-forbidden-log
evidence:
  - log: 11.103 n2 | [3] 2026/01/01 00:00:21.782240 [WRN] RAFT [LrEq5buP - _meta_] Snapshot corrupt, checksums did not match
  - log: 41.203 n2 | [3] 2026/01/01 00:00:51.882250 [WRN] Detected orphaned stream 'app > KV_assay', will cleanup
reason: |-
  The node discards the corrupt snapshot, continues with the rest of its log, and deletes the stream 30 s later,
  with the log line of the report. The deletion also breaks `converges`. The row uses the log, because since
  v2.14.0 the node refuses to start and cannot be read. The report's cluster also lost its quorum, which these
  runs do not show.
measured:
  world: program
  version: nats-server 2.12.1
  runs: 5
  broken: 4
  finds: 4
  per-run: 1.5 s CPU
  first-find: 3.8 s CPU
  commit: cc670df4
  hardware: 2 cores of AMD EPYC, linux, go1.26.8
fix:
  command: |-
    go -C bench/nats run . run --setting sync-always --nemesis 'kill:stop:all@0s-1s,disk:bitflip:count=1:minority:files=_meta_/snapshots/*@3s-4s,kill:same@after=disk' --rate 10 --duration 12s --recover-within 40s --claims no-forbidden-log --release v2.15.3 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-7556/no-forbidden-log-2-d40786.json
  operations: 226
  faults: 3
  shrunk: true
