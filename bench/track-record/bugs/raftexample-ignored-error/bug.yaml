system: raftexample
kind: found
title: >-
  etcd 3.6.5's example server ignores a failed write of its log, and never starts again.
command: >-
  go run ./cmd/assay hunt -f bench/engines/raftexample.yaml --world program --scenarios crash-points --keep-going --runs 5
reason: >-
  `serveChannels` discards the error of `wal.Save`. Later records continue a checksum that includes the missing ones,
  so the next start fails with `walpb: crc mismatch`.
confirmation: >-
  a native node. Put a key, make its writes fail with `prlimit --fsize=1:unlimited`, put
  another, lift the limit, put a third and kill it. It serves the second value, and 3 of 3 restarts fail with that error.
