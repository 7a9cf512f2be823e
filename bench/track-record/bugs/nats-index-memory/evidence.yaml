# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: NATS
title: One flipped bit in a message's sequence number makes the server allocate memory until it crashes
command: |-
  go -C bench/nats run . run --setting sync-always --workload log --nodes 1 --with cipher=aes --nemesis 'disk:bitflip:count=12:files=LOG/msgs/*.blk@4s-5s,kill:stop:same@after=disk' --rate 20 --duration 12s --recover-within 5s --start-timeout 15s --claims no-crash --release v2.15.3 --runs 16 --keep-going
claim: no-crash
evidence:
  - log: '7.073 n0 | fatal error: out of memory'
  - log: n0 | github.com/nats-io/nats-server/v2/server.(*msgBlock).indexCacheBuf(0x1162000, {0x11c0000, 0xcf5, 0x40000})
reason: |-
  `indexCacheBuf` reads each record's sequence number before any checksum is verified, and appends an index
  entry for every number that it skips. It compares the result with the block's last sequence number only
  afterwards. A flip in a high bit thus asks for billions of entries for a block of a few kilobytes. The row
  encrypts the files only because assay flips bytes that are not zero, and the high bytes are zero otherwise. A
  search of the project's issues found no report; pull request 5238 guards only a block's first and last
  sequence numbers.
confirmation: |-
  a native build without encryption. Publish three messages, stop the server, set bit 40 of the second record's
  sequence number in the 96-byte file `1.blk`, and start it under `ulimit -d 500000`. It runs out of memory in
  the same function.
measured:
  world: program
  version: nats-server 2.15.3
  runs: 16
  broken: 6
  finds: 6
  per-run: 4.5 s CPU
  first-find: 11 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
regression-case:
  command: |-
    go -C bench/nats run . replay ../track-record/bugs/nats-index-memory/no-crash-4-c08996.json
  operations: 162
  faults: 2
  shrunk: true
