# Slow, lossy and split networks.

- name: slow-quorums
  situation: reads of a partly replicated write
  doc: Every link has its own delays, so many clients read a key while a write has reached only some replicas.
  exposes: [linearizable]
  shape: cluster
  extra-nodes: true
  steps:
    - inject link:delay:all:1ms:jitter=120ms or link:loss:all:20%
    - sleep 3.7s
  load: {rate: 200, keys: 1, clients: 24, reads: 0.9}

- name: repeated-requests
  situation: requests that a node repeats after late replies
  doc: One node's replies are so late that it repeats its requests, across a compaction. All nodes then restart.
  exposes: [linearizable, no-lost-write, converges]
  shape: cluster
  worlds: [program, real-time]
  optional: true
  steps:
    - inject link:delay:part=left:400ms
    - await 240-writes
    - heal
    - briefly kill:all or power:all or none
    - await read-back
  repeat: 3
  load: {rate: 200, keys: 60, clients: 72, reads: 0.1}

- name: late-replies
  situation: replies that arrive after a retry or a restart
  doc: Replies arrive after requests were sent again, and after their senders have restarted.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  optional: true
  extra-nodes: true
  steps:
    - inject link:loss:all:25% or link:delay:part=lead:150ms
    - sleep 600ms
    - briefly kill:one or none
    - sleep 600ms
  repeat: 3
  load: {rate: 120, keys: 5, clients: 24, cold-keys: true, reads: 0.7}

- name: stalled-node
  situation: a node so slow that its requests time out
  doc: One node and its disk are so slow that requests time out, and their replies arrive afterwards.
  exposes: [linearizable, no-lost-write, recovers]
  shape: cluster
  optional: true
  steps:
    - inject link:delay:one:part=left:400ms or pause:one:part=left
    - inject disk:slow:part=left:120ms or none
    - sleep 4s
  load: {rate: 120, keys: 10, clients: 9, reads: 0.7, cold-keys: true}

- name: no-quorum
  situation: a period without any quorum
  doc: No node reaches another, so hundreds of requests fail. Whatever they held must be released.
  exposes: everything
  shape: cluster
  optional: true
  steps:
    - inject partition:all or kill:majority
    - sleep 4.5s
  load: {rate: 120, keys: 10, clients: 24, reads: 0.3, deletes: 0.1}

- name: flapping-links
  situation: partitions that change every second
  doc: The network splits in another way every second, so that repairs are interrupted and overlap new writes.
  exposes: everything
  shape: cluster
  optional: true
  steps:
    - inject partition
    - sleep 400ms
    - heal
    - inject pause:one or none
    - sleep 200ms
  repeat: 6
  load: {rate: 60, keys: 8, deletes: 0.15}

- name: slow-messages
  situation: messages that outlast a timeout
  doc: A few messages outlast a timeout, so a write stays in flight while many clients read its key.
  exposes: [linearizable]
  worlds: [sim]
  load: {keys: 1, clients: 96, reads: 0.95, tail-delay: 1s}
  needs: [tail-delay]

- name: lost-replies
  situation: lost replies to applied writes
  doc: Writes are applied, and their replies are lost. A client that retries them applies them twice.
  exposes: [linearizable]
  worlds: [program, real-time]
  optional: true
  steps:
    - inject link:reset:replies:majority:5% or partition:replies:one
    - sleep 500ms
  repeat: 2
  load: {rate: 200, keys: 2, clients: 12, reads: 0.5}

- name: broken-connections
  formerly: lost-replies
  situation: connections that break during requests
  doc: Connections break, so that clients and nodes retry requests that may have succeeded.
  worlds: [real-time]
  faults:
    - [link:reset@4s, partition:clients@4s, link:loss@4s]
  optional: true

- name: disjoint-quorums
  situation: quorums that do not intersect
  doc: Partitions change quickly, so quorums that do not intersect diverge.
  worlds: [sim]
  faults:
    - [partition:halves@500ms, partition:halves@500ms, partition:bridge@500ms, partition:one@500ms]
    - [none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 5, 5], n: [0], keys: [1, 4, 16], tail-delay: [0, 50ms, 50ms]}
  weight: 3

- name: unreliable-replies
  situation: duplicated or missing replies
  doc: Replies arrive twice, late or never.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout, link:loss:all:70%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
    - [none, none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 3, 5], keys: [2, 4], clients: [24], reads: [0.75]}
  weight: 3

- name: abandoned-requests
  situation: many timeouts on one key
  doc: Many requests time out halfway on one key, which may stay blocked.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [1], clients: [5], reads: [0.1], tail-delay: [0]}
  weight: 3

- name: replies-after-restart
  situation: replies to a node that has restarted
  doc: Replies outlive the process that sent the request.
  worlds: [sim]
  faults:
    - [kill:loop:one@500ms]
    - [link:delay:all:1ms:jitter=60ms@throughout]
  load: {keys: [4, 16], clients: [24]}
  weight: 3

- name: changes-on-failed-changes
  situation: a compare-and-set that expects a failed write
  doc: Compare-and-sets expect values that never take effect. Fast timers make the proposers overtake each other.
  worlds: [sim]
  faults:
    - [link:loss:all:50%@throughout]
    - [clock:timer-drift:900%:all@throughout]
  load: {nodes: [4, 7], n: [3], keys: [16], clients: [100], skew: [0], reads: [0.05], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate, keys]
  weight: 20

- name: changes-on-unknown-changes
  situation: a compare-and-set that expects a timed-out write
  doc: Compare-and-sets expect values whose writes have timed out.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [4], clients: [24], skew: [0], reads: [0.75], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate]
  weight: 6

- name: split-network
  situation: partitions that last as long as a failover
  doc: The network splits in changing ways, for about as long as a failover takes.
  worlds: [real-time]
  shape: cluster
  faults:
    - [partition, partition:bridge, partition:halves]
  failover: 2s
  optional: true
  weight: 2
