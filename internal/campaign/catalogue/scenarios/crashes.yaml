# Crashes and power losses.

- name: power-outages
  situation: repeated power losses of all nodes
  doc: All nodes lose power again and again, so that no replica can restore what another has not synced.
  exposes: everything
  early: true
  steps: &outages
    - await 25-writes
    - briefly power:unsynced:all or power:all or kill:all
    - await read-back
  repeat: 4
  load: {rate: 40, burst: 5, keys: 20, reads: 0.2, deletes: 0.1, write-once: 0.3}

- name: power-under-load
  situation: power losses of all nodes under any load
  doc: All nodes lose power again and again, under any load.
  worlds: [program]
  steps: *outages
  repeat: 4

- name: unsynced-follower
  situation: a follower's power loss as the leader fails
  doc: The only follower with the latest writes loses power as the leader fails. The cluster goes on without the leader.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  steps:
    - inject kill:part=right or power:part=right as behind
    - await 5-writes
    - inject kill:part=lead or power:part=lead
    - briefly power:unsynced:part=left or power:part=left or none
    - heal behind
    - await read-back
  repeat: 4
  load: {rate: 20, burst: 3, keys: 20, reads: 0.2}

- name: torn-writes
  situation: a power loss in the middle of a write
  doc: Power fails in the middle of a write. The nodes then append to their logs, and have to recover again.
  exposes: everything
  steps:
    - await 15-writes
    - briefly power:torn:all or power:padded:all
  repeat: 5
  load: {rate: 40, burst: 5, keys: 20, reads: 0.2, write-once: 0.3}

# A short record seldom spans two sectors, so one outage of all nodes tears a write on only one of them.
- name: torn-replicas
  situation: a torn write on the only reachable copy
  doc: A node appends to a torn write and restarts again. It then has the only reachable copy of some writes.
  exposes: everything
  shape: cluster
  worlds: [program, real-time]
  optional: true
  steps:
    - inject kill:part=right or power:part=right as behind
    - await 5-writes
    - briefly power:torn:part=lead or power:padded:part=lead
    - await 8-writes
    - inject kill:part=left or power:part=left
    - briefly kill:part=lead or power:part=lead
    - heal behind
    - await read-back
  repeat: 3
  load: {rate: 50, burst: 4, keys: 100, reads: 0.1}

- name: slow-syncs
  situation: a power loss during a slow sync
  doc: Syncs are slower than messages, so clients can see a write before any disk has it. Then power fails.
  exposes: [linearizable, no-lost-write]
  optional: true
  steps:
    - inject disk:slow:all:30ms or none
    - await 3-writes
    - briefly power:unsynced:all or power:majority
    - await read-back
  repeat: 6
  load: {rate: 40, burst: 4, keys: 4, clients: 24, reads: 0.8}

- name: rare-sites
  situation: crashes at rare file operations
  doc: Nodes crash at the file operations that they perform least often, including those of the elections that follow.
  exposes: [no-lost-write, recovers]
  worlds: [program, real-time]
  optional: true
  steps:
    - inject kill:rare or power:rare
    - await hit
  repeat: 4
  load: {rate: 80, keys: 20, reads: 0.1}

- name: crash-loops
  situation: crashes in quick succession
  doc: Nodes crash again while they recover from a crash.
  exposes: everything
  optional: true
  steps:
    - inject disk:slow:all:30ms or none
    - await 20-writes
    - briefly kill:loop:all
  repeat: 2
  load: {rate: 60, keys: 20, reads: 0.3, deletes: 0.1}

- name: lost-renames
  situation: a power loss that undoes new file names
  doc: Power fails just after files were created or replaced, as in a compaction.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - briefly power:reorder:all
  repeat: 3
  load: {rate: 100, keys: 20, reads: 0.1}

- name: single-node
  situation: power losses in a cluster of one node
  doc: A cluster of one node, which no replica can repair, loses power repeatedly.
  worlds: [program]
  faults:
    - [power:torn@1s, power@1s, power:torn@1s, power:unsynced@1s, power:rare@1s]
    - [none, disk:slow:15ms@throughout]
  load: {nodes: [1], duration: [8s], rate: [40], burst: [4], reads: [0.1]}
  repeat: 2
  needs: [nodes]
  optional: true # some engines have no write that can be torn
  early: true
  weight: 8

- name: rare-sites-under-faults
  formerly: rare-sites
  situation: crashes at rare steps during other faults
  doc: Nodes crash at the file operations and failpoints that they pass least often, during actions and partitions.
  worlds: [program]
  faults:
    - [kill:rare, power:rare, power:torn:rare, power:reorder:rare]
    - [none, action@2s, partition:one@4s]
  optional: true

- name: large-value
  situation: a restart after a very large value
  doc: A single node accepts a value near the declared limit, and then restarts.
  worlds: [program]
  faults:
    - [kill:one@4s-4.5s, power:one@4s-4.5s]
  load: {nodes: [1], duration: [8s], large-values: [1]}
  needs: [nodes, large-values]
  optional: true
  weight: 7

- name: repeated-kills
  situation: repeated crashes of some or all nodes
  doc: Nodes are killed again and again.
  worlds: [program]
  faults:
    - [kill:all@3s, kill:one@2s, kill:majority@3s, kill:all@3s, kill:leader@2s]
  load: {quiet-checks: [false, true]}
  optional: true

- name: power-during-recovery
  situation: a power loss during a recovery
  doc: Nodes crash again while they recover from a crash.
  worlds: [program]
  faults:
    - [power:20ms@1s, power:majority:20ms@2s, kill:loop@3s]
    - [none, disk:slow:all:15ms@throughout]
  optional: true

- name: early-acknowledgement
  situation: frequent power losses with slow disks
  doc: Power fails often while syncs are slower than messages.
  worlds: [sim]
  faults:
    - [power:all:5ms@500ms, power:unsynced:all:5ms@500ms, power:unsynced:majority:5ms@500ms]
    - [disk:slow:all:15ms@throughout]
    - [none, none, link:loss:all:60%@throughout]
  load: {keys: [1, 4, 16], clients: [12, 24]}
  weight: 3

- name: unsynced-commits
  situation: the loss of all unsynced data on the only node
  doc: The only node repeatedly loses all that it has not synced. Most keys are then read before they are overwritten.
  worlds: [real-time]
  shape: single-node
  faults:
    - [power:unsynced:20ms@8x, power:20ms@8x]
  load: {duration: 12s, reads: 0.75, burst: 0}
  weight: 6

- name: interrupted-commits
  situation: a power loss of the only node during writes
  doc: The only node repeatedly loses power with writes in flight, and keeps a part of them.
  worlds: [real-time]
  shape: single-node
  faults:
    - [power:20ms@6x]
  load: {duration: 10s}
  weight: 4

- name: stopped-node
  situation: crashes and pauses of the only node
  doc: The only node crashes and freezes.
  worlds: [real-time]
  shape: single-node
  faults:
    - [kill:quick@3x]
    - [pause@1x]
  load: {duration: 10s}

- name: total-outage
  situation: an outage of all nodes during writes
  doc: All nodes lose power or crash at once, with writes in flight.
  worlds: [real-time]
  shape: cluster
  faults:
    - [power:all@1x, kill:all@2x, power:unsynced:all@2x] # a cluster may take a minute to form again
  load: {duration: 12s}
  weight: 3

- name: repeated-crashes
  situation: restarts before the other nodes react
  doc: Single nodes crash, and restart before the others react.
  worlds: [real-time]
  faults:
    - [kill:quick:one@4x, power:one:20ms@4x, kill:stop:one@4x]
  load: {duration: 20s}
  optional: true

- name: long-quiet
  situation: a long idle period after a fault
  doc: After one fault the cluster is left almost idle, until timers of a minute expire.
  worlds: [program]
  faults:
    - [kill:leader@1s-4s, partition:one:leader@1s-8s, power:majority@1s-3s]
  load: {nodes: [3], duration: [100s], rate: [1], burst: [200]}
  optional: true
