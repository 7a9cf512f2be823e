# The aimed runs of every campaign, the most productive first. They have the format of docs/reference/scenarios.md,
# with these differences:
#
#   exposes      The claims that the entry is aimed at. linearizable stands for all claims about what clients observe,
#                no-lost-write for those about the final data, and recovers for no-crash and the like.
#   worlds       Where the entry runs. The default is everywhere.
#   extra-nodes  The cluster has two nodes more than N, if the subject permits that.
#   faults       A run takes the first possible fault of each row, and needs one from the first row. Each further round
#                begins one place later in every row and list. Without rows, a run has the faults of its request.
#   steps        A pattern of sites. The entry has a run for each matching step of the subject's compactions, whose
#                name replaces a pattern that is only *. A run without faults finds the steps, under the first such entry's load.
#   in-recovery  The steps are those of a restart instead.
#   optional     A Go test in real time leaves the entry out.
#
# Times count from the start of the fault phase, which is five eighths of the duration, and are scaled with it.

- name: power-outages
  doc: All nodes lose power again and again, so that no replica can restore what another has not synced.
  exposes: &everything [linearizable, no-lost-write, converges, recovers]
  faults:
    - [power:unsynced:all:20ms@1s, power:all:20ms@1s, kill:quick:all@1s, kill:all@1s]
  load: {duration: 6.4s, rate: 150, keys: 20, reads: 0.3, deletes: 0.1, write-once: 0.3}

- name: lagging-replica
  doc: One node misses many writes and deletes, and its own clients cannot reach a quorum.
  exposes: *everything
  shape: cluster
  extra-nodes: true
  faults:
    - [partition:one@1s-7.5s, kill:one@1s-7.5s, pause:one@1s-7.5s, power:one@1s-7.5s]
  load: {duration: 12s, rate: 100, keys: 150, reads: 0.2, deletes: 0.25, backlog: 16}

- name: slow-quorums
  doc: Every link has its own delays, so many clients read a key while a write has reached only some replicas.
  exposes: [linearizable]
  shape: cluster
  extra-nodes: true
  faults:
    - [link:delay:all:1ms:jitter=120ms@throughout, link:loss:all:20%@throughout]
  load: {duration: 6s, rate: 200, keys: 1, clients: 24, reads: 0.9}

- name: torn-writes
  doc: Power fails in the middle of a write. The nodes then append to their logs, and have to recover again.
  exposes: *everything
  faults:
    - [power:torn:all:20ms@1s, power:padded:all:20ms@1s]
  load: {duration: 8s, rate: 100, keys: 20, reads: 0.2, write-once: 0.3}

- name: failed-writes
  doc: The disks reject writes, and the nodes then restart without what they held only in memory.
  exposes: *everything
  faults:
    - [disk:eio:write:all@0s-0.5s, disk:full:all@0s-0.5s]
    - [kill:quick:all@0.7s-1s]
    - [disk:eio:sync:all@2s-2.5s]
    - [power:all:20ms@2.7s-3s]
  load: {duration: 5s, rate: 60, keys: 20, reads: 0.2}

- name: skew-during-outage
  doc: Clocks are wrong while a node is away, so the writes that it misses have misleading timestamps.
  exposes: *everything
  faults:
    - [clock:jump:-5s:n0@2.3s-5s, clock:jump:5s:n0@2.3s-5s]
    - [kill:n1@2s-5s, partition:one:n1@2s-5s]
    - [clock:jump:5s:n2@4s-5s]
  load: {duration: 8s, rate: 100, keys: 20, reads: 0.3, deletes: 0.1, write-once: 0.5}

- name: changing-quorums
  doc: Each node is cut off in turn, so every quorum includes a replica that has just missed some writes.
  exposes: *everything
  shape: cluster
  faults:
    - [partition:one:n0@0s-2.5s, pause:n0@0s-2.5s, kill:n0@0s-2.5s]
    - [partition:one:n1@2.6s-5s, pause:n1@2.6s-5s, kill:n1@2.6s-5s]
    - [partition:one-way:n2@5.1s-7.5s, pause:n2@5.1s-7.5s, kill:n2@5.1s-7.5s]
  load: {duration: 12s, rate: 100, keys: 5, cold-keys: true, deletes: 0.1}

- name: long-outage
  doc: One node is away until failure detectors, hints and retries have given up on it.
  exposes: *everything
  shape: cluster
  worlds: [sim, program]
  faults:
    - [partition:one@0s-70s, kill:one@0s-70s, pause:one@0s-70s, power:one@0s-70s]
  load: {duration: 112s, rate: 3, burst: 60, keys: 40, reads: 0.3, deletes: 0.2}
  needs: [duration, rate]

- name: long-outage
  doc: One node is away until failure detectors, hints and retries have given up on it.
  exposes: *everything
  shape: cluster
  worlds: [docker, local]
  optional: true
  faults:
    - [partition:one@0s-35s, kill:one@0s-35s, pause:one@0s-35s]
  load: {duration: 56s, rate: 20, keys: 100, reads: 0.3, deletes: 0.2}
  needs: [duration]

- name: restarts-during-outage
  doc: While one node is down, the others restart and forget what they kept in memory for it. It returns with old data.
  exposes: *everything
  shape: cluster
  optional: true
  faults:
    - [kill:n0@1s-5s, power:n0@1s-5s]
    - [kill:quick:n1@3s-3.3s, power:n1:20ms@3s-3.3s]
    - [kill:quick:n2@4s-4.3s, power:n2:20ms@4s-4.3s]
  load: {duration: 8s, rate: 100, keys: 30, reads: 0.3, deletes: 0.25}

- name: slow-syncs
  doc: Syncs are slower than messages, so clients can see a write before any disk has it. Then power fails.
  exposes: [linearizable, no-lost-write]
  optional: true
  faults:
    - [power:unsynced:all:5ms@500ms, power:majority:5ms@500ms]
    - [disk:slow:all:30ms@throughout]
  load: {duration: 6s, rate: 150, keys: 4, clients: 24, reads: 0.8}

- &abandoned-writes
  name: abandoned-writes
  doc: Writes fail after they have reached one replica. The others return, and clients read while that replica is slow.
  exposes: [linearizable]
  shape: cluster
  worlds: [sim, docker, local]
  optional: true
  faults:
    - [kill:n1:n2@0.2s-1.2s, partition:one:n0@0.2s-1.2s, power:n1:n2@0.2s-1.2s]
    - [link:delay:n0:100ms@throughout]
  load: {duration: 4s, rate: 200, keys: 6, clients: 24, reads: 0.92}
  repeat: 2

- <<: *abandoned-writes
  worlds: [program] # which has fewer rounds
  repeat: 5

- name: late-replies
  doc: Replies arrive after requests were sent again, and after their senders have restarted.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  optional: true
  extra-nodes: true
  faults:
    - [link:loss:all:25%@throughout, link:delay:n0:150ms@throughout]
    - [kill:quick:one@1s]
  load: {duration: 6s, rate: 120, keys: 5, clients: 24, cold-keys: true, reads: 0.7}

- name: stalled-node
  doc: One node and its disk are so slow that requests time out, and their replies arrive afterwards.
  exposes: [linearizable, no-lost-write, recovers]
  shape: cluster
  optional: true
  faults:
    - [link:delay:n0:400ms@throughout, pause:n0@1s]
    - [disk:slow:n0:120ms@throughout]
  load: {duration: 8s, rate: 120, keys: 10, clients: 9, reads: 0.7, cold-keys: true}

- name: no-quorum
  doc: No node reaches another, so hundreds of requests fail. Whatever they held must be released.
  exposes: *everything
  shape: cluster
  optional: true
  faults:
    - [partition:all@0.5s-5s, kill:majority@0.5s-5s]
  load: {duration: 8s, rate: 120, keys: 10, clients: 24, reads: 0.3, deletes: 0.1}

- name: flapping-links
  doc: The network splits in another way every second, so that repairs are interrupted and overlap new writes.
  exposes: *everything
  shape: cluster
  optional: true
  faults:
    - [partition@1s]
    - [pause:one@2s]
  load: {duration: 10s, rate: 80, keys: 8, deletes: 0.15}

- name: rare-sites
  doc: Nodes crash at the file operations that they perform least often.
  exposes: [no-lost-write, recovers]
  worlds: [program]
  faults:
    - [kill:rare@1s, power:rare@1s]
  load: {duration: 8s, rate: 100, keys: 20, reads: 0.1}

- name: crash-loops
  doc: Nodes crash again while they recover from a crash.
  exposes: *everything
  optional: true
  faults:
    - [kill:loop:all@2s]
    - [disk:slow:all:30ms@throughout]
  load: {duration: 8s, rate: 60, keys: 20, reads: 0.3, deletes: 0.1}

- name: lost-renames
  doc: Power fails just after files were created or replaced, as in a compaction.
  exposes: *everything
  worlds: [program, docker, local]
  optional: true
  faults:
    - [power:reorder:all:20ms@3x]
  load: {duration: 8s, rate: 100, keys: 20, reads: 0.1}

- name: slow-messages
  doc: A few messages outlast a timeout, so a write stays in flight while many clients read its key.
  exposes: [linearizable]
  worlds: [sim]
  load: {keys: 1, clients: 96, reads: 0.95, tail-delay: 1s}
  needs: [tail-delay]

- name: hot-key
  doc: The load on one key is so dense that reads overlap a write which has reached only some replicas.
  exposes: [linearizable]
  worlds: [program]
  load: {duration: 1s, rate: 4000, keys: 1, clients: 24, reads: 0.8}
  needs: [duration]

- name: missed-writes
  doc: Keys are written so rarely that no later write hides one that a replica has missed.
  exposes: [linearizable, no-lost-write, converges]
  optional: true
  load: {keys: 50, rate: 200, deletes: [0.1, 0], backlog: 16}

- name: moving-clients
  doc: Clients keep changing nodes, so a stalled node gets its share of the requests.
  exposes: [available]
  worlds: [sim, program]
  load: {rate: 300, move-every: 1}
  needs: [move-every]

- name: contention
  doc: Many clients write one key at once.
  exposes: [available]
  worlds: [sim]
  load: {keys: 1, clients: 48, reads: 0.02, rate: 500}

# A store that queries all replicas first exposes only the writes that are in flight when the partition begins. So the
# load is dense until then, and ends before it overwrites them.
- name: lost-only-copy
  doc: A node is lost while all nodes are isolated, with the only copy of some writes.
  exposes: [linearizable, no-lost-write]
  worlds: [sim]
  faults:
    - [replace:lost@31ms-155ms]
    - [partition:all@0s-62ms]
  load: {duration: 400ms, max-ops: 1800, rate: 30000, clients: 144, keys: 200, reads: 0.1, tail-delay: 0.6ms}

- name: lost-only-copy
  doc: A node is lost while all nodes are isolated, with the only copy of some writes.
  exposes: [linearizable, no-lost-write]
  worlds: [program]
  faults:
    - [replace:lost@0.6s-3s]
    - [partition:all@0s-1.2s]
  load: {duration: 8s}

# A short record seldom spans two sectors, so one outage of all nodes tears a write on only one of them.
- name: torn-replicas
  doc: Each node in turn has a torn write. All then restart, so that no intact replica hides what another has lost.
  exposes: *everything
  shape: cluster
  worlds: [program, docker, local]
  faults:
    - [power:torn:n0:20ms@0s-0.6s, power:padded:n0:20ms@0s-0.6s]
    - [power:torn:n1:20ms@0.8s-1.4s, power:padded:n1:20ms@0.8s-1.4s]
    - [power:torn:n2:20ms@1.6s-2.2s, power:padded:n2:20ms@1.6s-2.2s]
    - [power:all:20ms@2.9s-3.1s]
  load: {duration: 5s, rate: 100, keys: 20, reads: 0.2, write-once: 0.3}

- name: lost-replies
  doc: Writes are applied, and their replies are lost. A client that retries them applies them twice.
  exposes: [linearizable]
  worlds: [program, docker, local]
  optional: true
  faults:
    - [link:reset:replies:majority:5%@1s, partition:replies:one@1s]
  load: {duration: 4s, rate: 200, keys: 2, clients: 12, reads: 0.5}

# A compaction may leave a node's data unprotected for a few milliseconds, and the other replicas would repair the loss.
# So n2 misses the writes, n0 crashes in that window, and n1 is down when they return. A correct n0 still has the data.
# In a cluster of five, n4 is down with n2, and n3 with n1.
# The crash is armed late and keys are many, so that some of those writes have left the log for a snapshot.
- &unsynced-replacement
  name: unsynced-replacement
  doc: A node loses power when it has replaced a file. It then has the only reachable copy of some writes.
  exposes: *everything
  worlds: [program]
  steps: after-re* # rename or remove
  faults:
    - [power:prefix:n0:site=*:1.7s@1.2s-2.8s]
    - &away-before [kill:n2:n4@0s-2.8s, power:n2:n4@0s-2.8s, kill:n2@0s-2.8s, power:n2@0s-2.8s]
    - &away-after [kill:n1:n3@2.7s-5s, power:n1:n3@2.7s-5s, kill:n1@2.7s-5s, power:n1@2.7s-5s]
  load: {duration: 8s, rate: 300, keys: 300, reads: 0.3}

- <<: *unsynced-replacement
  name: interrupted-compaction
  doc: A node crashes when it has created, truncated, renamed or removed a file, and no other replica can repair it.
  steps: "*"
  faults:
    - [kill:n0:site=*:1.7s@1.2s-2.8s, power:n0:site=*:1.7s@1.2s-2.8s]
    - *away-before
    - *away-after

- <<: *unsynced-replacement
  name: interrupted-recovery
  doc: A node crashes again while it rewrites its files after a crash, and no other replica can repair it.
  steps: "*"
  in-recovery: true
  faults:
    - [kill:n0:site=after-send/*:again=*:1s@2s-2.8s]
    - *away-before
    - *away-after
  load: {duration: 8s, rate: 80, keys: 60, reads: 0.4}
