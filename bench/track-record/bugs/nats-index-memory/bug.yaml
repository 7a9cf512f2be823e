system: NATS
kind: unconfirmed
title: One flipped bit in a message's sequence number makes the server allocate memory until it crashes
dir: bench/nats
args: [--setting, sync-always, --workload, log, --nodes, "1", --with, cipher=aes,
  --nemesis, 'disk:bitflip:count=12:files=LOG/msgs/*.blk@4s-5s,kill:stop:same@after=disk',
  --rate, "20", --duration, 12s, --recover-within, 5s, --start-timeout, 15s, --claims, no-crash]
runs: 16
affected: v2.15.3
claim: no-crash
evidence:
  log: ['fatal error: out of memory', '\(\*msgBlock\)\.indexCacheBuf']
reason: >-
  `indexCacheBuf` reads each record's sequence number before any checksum is verified, and appends an index entry for every number that
  it skips. It compares the result with the block's last sequence number only afterwards. A flip in a high bit thus asks for billions of entries
  for a block of a few kilobytes. The row encrypts the files only because assay flips bytes that are not zero, and the high bytes are zero otherwise.
  A search of the project's issues found no report; pull request 5238 guards only a block's first and last sequence numbers.
confirmation: >-
  a native build without encryption. Publish three messages, stop the server, set bit 40 of the second record's sequence number in the
  96-byte file `1.blk`, and start it under `ulimit -d 500000`. It runs out of memory in the same function.
