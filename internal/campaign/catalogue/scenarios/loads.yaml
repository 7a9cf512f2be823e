# Loads that expose bugs under ordinary faults.

- name: hot-key
  situation: dense reads and writes of one key
  doc: The load on one key is so dense that reads overlap a write which has reached only some replicas.
  exposes: [linearizable]
  worlds: [program, real-time]
  load: {duration: 1s, rate: 4000, keys: 1, clients: 24, reads: 0.8}
  needs: [duration]
  in:
    real-time:
      optional: true
      load: {duration: 4s, rate: 600, keys: 1, clients: 24, reads: 0.8}

- name: moving-clients
  situation: clients that keep changing nodes
  doc: Clients keep changing nodes, so a stalled node gets its share of the requests.
  exposes: [available]
  optional: true
  load: {rate: 300, move-every: 1}
  needs: [move-every]

- name: contention
  situation: many concurrent writes of one key
  doc: Many clients write one key at once.
  exposes: [available]
  worlds: [sim]
  load: {keys: 1, clients: 48, reads: 0.02, rate: 500}

- name: steady-load
  situation: a high load with occasional delays
  doc: The load is high, and only the network or the server's own code is slow at times.
  worlds: [program]
  faults:
    - [link:delay@3s]
    - [none, pause:failpoint]
  load: {rate: [100], burst: [0], duration: [6s], clients: [12, 24]}
  optional: true

- name: starved-node
  situation: contention during a lasting fault
  doc: Nodes race for one key while a fault stays in place.
  worlds: [sim]
  faults:
    - [kill:one, pause:one, partition:one]
  load: {nodes: [7], n: [3], keys: [1], clients: [8], reads: [0.1], move-every: [0], rate: [300], tail-delay: [0]}
  frozen: true
  weight: 3

- name: hot-deletes
  situation: deletes that race with writes
  doc: Deletes and writes of one key follow each other within a round trip.
  exposes: [linearizable]
  worlds: [program, real-time]
  optional: true
  steps:
    - await 250-writes
    - briefly pause:one or kill:one or partition:one or power:one
  load: {rate: 40, burst: 20, keys: 1, clients: 12, reads: 0.6, deletes: 0.15}
  needs: [deletes]

# The following send their values through a catch-up, a compaction and a restart.
- &unusual-values
  name: unusual-values
  situation: empty or binary values
  doc: Values are empty, binary or have control characters, as far as the store returns those intact without faults.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 20-writes
    - inject partition:one:part=right or kill:part=right or none
    - await 230-writes
    - heal
    - await agreed
    - await 10-writes
    - briefly power:all or kill:all
    - await read-back
  load: {rate: 80, keys: 20, reads: 0.2, deletes: 0.05, values: control}
  needs: [values]

- <<: *unusual-values
  name: large-values
  situation: very large values while a node is away
  doc: Values approach the declared limit while a node is away, and it then has to catch up.
  steps:
    # Only one node is away, so that the others accept every write.
    - inject kill:state=follower or partition:one or kill:part=right or none
    - sleep 4s
    - heal
    - await agreed
    - briefly kill:all or power:all
    - await read-back
  load: {rate: 20, keys: 200, reads: 0.1, large-values: 64, values: padded}
  needs: [large-values]

- <<: *unusual-values
  name: extreme-options
  situation: extreme values of the server's options
  doc: The limits of the server are at their lowest or their highest, and its other options take each of their values.
  load: {rate: 40, keys: 150, reads: 0.2, deletes: 0.15} # A high limit matters only with many keys.
  needs: []
  options: true

- name: few-survivors
  situation: requests while hardly any node runs
  doc: A majority and one further node are stopped, so a running node has almost no other to ask.
  exposes: [available]
  shape: cluster
  optional: true
  faults:
    - [pause:majority@0s-2s, power:majority@0s-2s, kill:majority@0s-2s]
    - [pause:one@0s-2s, power:one@0s-2s, kill:one@0s-2s]
  load: {duration: 4s, rate: 300, clients: 28}
