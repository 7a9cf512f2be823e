# Loads that expose bugs under ordinary faults.

- name: hot-key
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
  doc: Clients keep changing nodes, so a stalled node gets its share of the requests.
  exposes: [available]
  optional: true
  load: {rate: 300, move-every: 1}
  needs: [move-every]

- name: contention
  doc: Many clients write one key at once.
  exposes: [available]
  worlds: [sim]
  load: {keys: 1, clients: 48, reads: 0.02, rate: 500}

- name: steady-load
  doc: The load is high, and only the network or the server's own code is slow at times.
  worlds: [program]
  faults:
    - [link:delay@3s]
    - [none, pause:failpoint]
  load: {rate: [100], burst: [0], duration: [6s], clients: [12, 24]}
  optional: true

- name: starved-node
  doc: Nodes race for one key while a fault stays in place.
  worlds: [sim]
  faults:
    - [kill:one, pause:one, partition:one]
  load: {nodes: [7], n: [3], keys: [1], clients: [8], reads: [0.1], move-every: [0], rate: [300], tail-delay: [0]}
  frozen: true
  weight: 3
