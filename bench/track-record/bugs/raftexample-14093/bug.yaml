system: raftexample
kind: found
link: https://github.com/etcd-io/etcd/issues/14093
title: >-
  etcd 3.6.5's example server does not start after a torn write of its log.
command: >-
  go run ./cmd/assay hunt -f bench/engines/raftexample.yaml --world program --scenarios crash-points
reason: >-
  `replayWAL` does not call `wal.Repair`.
confirmation: >-
  Native: put 2 kB, kill the node, and zero the log from offset 1024. The restart fails with
  `failed to read WAL (unexpected EOF`.
