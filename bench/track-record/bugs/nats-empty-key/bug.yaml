system: NATS
kind: found
title: >-
  Version 2.12.1 with encryption and default syncing panics with `slice bounds out of range [24:0]` after a power
  loss. No known command finds it again.
reason: >-
  `setupAEK` renames an unsynced file to `meta.key`, and `recoverAEK` does not check its length. In the simulated find the empty key had replaced an older one, which ext4 allows only with `noauto_da_alloc`. Pull request
  7678 stops the key from being replaced.
confirmation: >-
  a native cluster of three. Create a stream, publish, stop a node, sync only the stream's `index.db` and cut the
  power. `sync_interval: always` prevents the panic. 2.15.3 panics too, after just a power cut some seconds into a new
  cluster's life.
