system: NATS
kind: found
title: >-
  Version 2.15.3 with `sync_interval: always` cannot read a replica's compressed block. Kills suffice.
command: >-
  go -C bench/nats run . hunt --setting sync-always --for 10m --keep-going
reason: >-
  Recovery calls `fileStore.Truncate`, where `newMsgBlockForWrite` starts to compress the last block in the
  background. That block becomes the last again, and gets uncompressed records. Two of the first 27 runs of an earlier release's hunt had the
  failure. They match the native one by their options and symptom.
confirmation: >-
  a native cluster of three, and a patch. Create replicated streams with `s2`. Restart one node after SIGINT and twice
  after SIGKILL, publishing before each: 10 of 10 streams fail to open there, on a busy machine. With a patch that
  does not compress the last block, 0 of 5 fail.
