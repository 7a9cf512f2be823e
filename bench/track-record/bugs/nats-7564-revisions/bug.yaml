system: NATS
kind: found
link: https://github.com/nats-io/nats-server/issues/7564
title: >-
  Version 2.12.1 with default syncing reuses revisions, and watches miss events, after a power loss.
reason: >-
  `syncBlocks` runs every two minutes. New messages get the sequence numbers of lost ones.
confirmation: >-
  Native: create a stream, run `sync`, publish, cut the power of all nodes, and publish again. Consumers get different
  messages under the same numbers, except with `sync_interval: always`.
