system: etcd
kind: found
title: >-
  Version 3.7.3 panics with `tocommit is out of range` after a failed sync, a restart and a power loss.
  Hunts rarely find it.
command: >-
  go -C bench/etcd run . hunt --setting linearizable --for 5m --keep-going
reason: >-
  Linux marks the unwritten pages clean. `WAL.ReadAll` reads them from the cache and does not rewrite them, so the
  member acknowledges entries behind a hole in its log. It is rare: one of 112 runs of hunts had the panic, and
  the present seeds may miss it. It matches the native one by its faults and symptom.
confirmation: >-
  a native cluster of three. Keep a follower's image on a tmpfs. Save the log's first 16 blocks, punch them out of the
  image, and fill the tmpfs. Put 10 kB: the follower exits. Free the space, restore the blocks, restart, put again and
  cut the power: 3 of 3 panic.
