# Replicas that fall behind, and their repair.
# Those with 100 keys read keys long after they were written: with few keys, the next write soon hides a lost one.

- name: lagging-replica
  situation: a replica that misses many writes
  doc: One node misses many writes and deletes, and its own clients cannot reach a quorum.
  exposes: everything
  shape: cluster
  extra-nodes: true
  steps:
    - sleep 1s
    - inject partition:one:part=left or kill:one:part=left or pause:one:part=left or power:one:part=left
    - sleep 6s
    - heal
    - await agreed
  load: {rate: 80, keys: 100, reads: 0.2, deletes: 0.25, backlog: 16}

- name: changing-quorums
  situation: the isolation of each node in turn
  doc: Each node is cut off in turn, so every quorum includes a replica that has just missed some writes.
  exposes: everything
  shape: cluster
  optional: true
  steps:
    - inject partition:one:part=lead or pause:part=lead or kill:part=lead
    - await serving
    - sleep 1.5s
    - heal
    - inject partition:one:part=left or pause:part=left or kill:part=left
    - await serving
    - sleep 1.5s
    - heal
    - inject partition:one-way:part=right or pause:part=right or kill:part=right
    - await serving
    - sleep 1.5s
  load: {rate: 80, keys: 5, cold-keys: true, deletes: 0.1}

- name: long-outage
  situation: a long outage of one node
  doc: One node is away until failure detectors, hints and retries have given up on it.
  exposes: everything
  shape: cluster
  steps:
    - inject partition:one or kill:one or pause:one or power:one
    - sleep 70s
  full-length: true
  load: {rate: 3, burst: 60, keys: 40, reads: 0.3, deletes: 0.2}
  needs: [rate]
  in:
    real-time:
      optional: true
      steps:
        - inject partition:one or kill:one or pause:one
        - sleep 35s
      load: {rate: 20, keys: 100, reads: 0.3, deletes: 0.2}
      needs: []

- name: restarts-during-outage
  situation: restarts while another node is down
  doc: While one node is down, the others restart and forget what they kept in memory for it. It returns with old data.
  exposes: everything
  shape: cluster
  optional: true
  steps:
    - sleep 1s
    - inject kill:part=right or power:part=right
    - await 100-writes
    - briefly kill:part=left or power:part=left
    - await 5-writes
    - briefly kill:part=lead or power:part=lead
    - await 5-writes
    - heal
    - await agreed
  load: {rate: 50, burst: 3, keys: 30, reads: 0.2, deletes: 0.25}

- name: abandoned-writes
  situation: failed writes that have reached one replica
  doc: Writes fail after they have reached one replica. The others return, and clients read while that replica is slow.
  exposes: [linearizable]
  shape: cluster
  optional: true
  steps:
    - inject link:delay:part=lead:100ms or none
    - inject kill:part=left-right or partition:one:part=lead or power:part=left-right as away
    - sleep 700ms
    - heal away
    - await read-back
    - sleep 500ms
  repeat: 2
  load: {rate: 200, keys: 6, clients: 24, reads: 0.92}
  in:
    program: {repeat: 5} # It has fewer rounds.

- name: missed-writes
  situation: a missed write that is never overwritten
  doc: Keys are written so rarely that no later write hides one that a replica has missed.
  exposes: [linearizable, no-lost-write, converges]
  optional: true
  load: {keys: 50, rate: 200, deletes: [0.1, 0], backlog: 16}

- name: restarts-during-partition
  formerly: restarts-during-outage
  situation: restarts while another node is isolated
  doc: While one node is cut off, the others restart, and forget what they kept in memory for it.
  worlds: [program]
  steps:
    - await 30-writes # so that watchers have received events
    - inject partition:one:part=lead
    - await 30-writes
    - briefly kill:part=left
    - sleep 600ms
    - briefly kill:part=right
    - await 10-writes
  load: {nodes: [3], clients: [24, 36], rate: [60], burst: [0]}
  repeat: 2
  weight: 9

- name: crash-during-catch-up
  situation: a crash while a node catches up
  doc: A node that has fallen behind crashes while it catches up.
  worlds: [program, real-time]
  steps:
    - inject partition:one:part=left or kill:part=left
    - await 40-writes
    - heal
    - inject power:reorder:part=left or power:reorder:rare:part=left or power:rare:part=left or kill:rare:part=left
    - await hit
  load: {nodes: [3], rate: [20], burst: [2], reads: [0.1]}
  repeat: 3
  optional: true
  weight: 5
  in:
    real-time:
      shape: cluster
      steps: null
      faults:
        - [partition:one:state=follower@2x, partition:one:leader@2x]
        - [kill:same@after=partition, power:same@after=partition]
      load: {}
      repeat: 1
      weight: 1

- name: forgetful-majority
  situation: a majority of nodes that lack recent writes
  doc: A node that lost power forms a majority with one that has fallen behind.
  worlds: [program]
  steps:
    - inject partition:one:part=right or pause:part=right as behind
    - await 20-writes
    - sleep 5s # so that the leader gives up its connection, and what is queued on it
    - inject pause:part=lead or kill:part=lead
    - briefly power:part=left or power:unsynced:part=left
    - heal behind
    - await 10-writes
    - sleep 5s # so that the former leader is far behind when it returns
  load: {nodes: [3], rate: [6], keys: [30]}
  repeat: 2
  optional: true
  weight: 3

- name: snapshot-after-outage
  formerly: long-outage
  situation: a node that needs a snapshot to catch up
  doc: One node misses enough writes to need a snapshot.
  worlds: [program]
  steps:
    - inject kill:part=left or partition:one:part=left or partition:one:part=lead
    - await 200-writes
    - briefly action or none
    - await 20-writes
    - heal
    - await agreed
  load: {rate: [30], burst: [4]}
  optional: true

- name: resurrected-deletes
  situation: missed deletes while tombstones are collected
  doc: A node misses deletions, or old messages return, while tombstones are collected.
  worlds: [sim]
  faults:
    - [link:loss:one:90%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3], deletes: [0.2], with: ["collect,no-anti-entropy", collect]}
  needs: [deletes, with]
  weight: 3

- name: racing-repairs
  situation: background repairs that race with requests
  doc: Background repairs race with requests.
  worlds: [sim]
  faults:
    - [link:loss:all:30%@throughout]
  load: {nodes: [3], keys: [16], skew: [0], clients: [24], reads: [0], deletes: [0], with: [eager-anti-entropy], tail-delay: [50ms]}
  needs: [with]
  weight: 3
