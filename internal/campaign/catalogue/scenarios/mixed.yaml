# Random and combined faults.

# The other scenarios without exposes take the values of the flags that they do not set from here. They are timed for the
# first duration and rate, so they draw neither. A size with a plus sign is added to that of the subject's cluster.
- name: random
  situation: a few random faults
  doc: A few random faults, for the bugs that a denser run would hide.
  random: true
  optional: true
  in:
    sim:
      load:
        nodes: [+0, +0, +0, +1, +2, +2]
        n: [0, 0, 3]
        clients: [5, 8, 12, 24]
        keys: [1, 1, 1, 2, 2, 4, 16, 100, 300]
        skew: [0, 0, 0.8]
        reads: [0, 0, 0, 0.1, 0.75, 0.9]
        deletes: [0, 0, 0, 0.05, 0.2]
        speculate: [false, false, true]
        move-every: [0, 0, 0, 1, 10]
        freeze: [false, false, false, true]
        tail-delay: [0, 0, 0, 0, 50ms]
        faster: [0, 0, 0, 0, 5]
        backlog: [0, 0, 16]
        rate: [1500, 750, 300, 300]
        duration: [3s, 3s, 3s, 6s]
      weight: 48
    # Operations cost CPU time and idle virtual time costs little, so runs are long, with bursts around the faults.
    program:
      load:
        nodes: [+0, +0, +0, +0, +0, +2] # Five servers cost 2.5 times as much as three.
        n: [0, 0, 3]
        clients: [5, 12, 12, 24]
        keys: [1, 2, 2, 4, 16, 100]
        skew: [0, 0, 0.8]
        reads: [0, 0, 0.1, 0.1, 0.75]
        deletes: [0, 0, 0.2]
        speculate: [false, false, true]
        move-every: [0, 0, 0, 1, 10]
        tail-delay: [0, 0, 0, 0, 50ms]
        faster: [0, 0, 0, 0, 5]
        backlog: [0, 0, 16]
        rate: [8, 4, 16]
        burst: [20, 40]
        preempt: [false, false, false, true] # It finds races in memory, but makes races between messages rarer.
        large-values: [0, 0, 0, 0, 0, 1]
        quiet-checks: [false, true]
        duration: [16s, 16s, 16s, 16s, 16s, 32s]
      weight: 16
    real-time:
      load:
        clients: [6, 6, 12]
        keys: [2, 4, 8] # Operations seldom overlap on more keys.
        reads: [0, 0, 0.2]
        deletes: [0, 0, 0.2]
      failover: 2s
      weight: 24

- name: random-walk
  situation: a random sequence of faults
  doc: Random faults move through the cluster, each as soon as it has reacted to the previous one.
  exposes: everything
  shape: cluster
  worlds: [program, real-time]
  optional: true
  walks: 16
  load: {rate: 15, burst: 4, keys: 6, clients: 24, reads: 0.35, deletes: 0.1}
  in:
    real-time: {walks: 1}

- name: combined
  situation: several kinds of fault at once
  doc: Operator actions and faults of the network, the processes, the disks and the clocks meet in every combination.
  shape: cluster
  tracks:
    # Operator actions
    - [action@500ms, action@500ms, action@500ms, action@1s, none]
    # The network
    - - partition:one@0s-3.5s
      - partition:one@0s-3.5s
      - partition:one@0s-3.5s, power:reorder:rare:same@3.6s-4.9s
      - partition:one:leader@0s-3s
      - link:delay:100ms:state=follower@throughout
      - link:delay:all:50ms@throughout
      - link:delay:all:50ms@throughout
      - none
    # Processes. Fixed times fall into the partition, or into the catch-up after it.
    - - kill:quick:leader@2s-2.2s, kill:quick:one@2.6s-2.8s
      - power:all@4.2s-4.4s
      - pause:one@1s
      - pause:leader@2s
      - kill:rare@2s
      - kill:rare@2s
      - none
    # Disks
    - [none, none, none, none, none, none, disk:hang:one@0s-3s, disk:slow:all:15ms@throughout]
    # Clocks
    - [none, none, none, none, clock:jump:one@0s-1.8s]
  repeat: 2
  failover: 2500ms
  optional: true
  in:
    sim:
      load: {duration: 8s, rate: 150}
      weight: 6
    program:
      load: {nodes: [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5], duration: 8s, rate: [20, 30], burst: 2, clients: [6, 12, 24], keys: [4, 16, 30], preempt: false, tail-delay: 0}
      early: true
      weight: 26
    real-time:
      load: {duration: 8s}
      weight: 8

- name: combined-on-one-node
  situation: several kinds of fault at once on one node
  doc: Operator actions and faults meet on a cluster of one node, which no replica can repair, under a high load.
  worlds: [program]
  tracks:
    - [action@500ms, action@500ms, action@500ms, none]
    - [none, none, pause:failpoint, kill:rare@1s, power:rare@1s, power:torn@1s, power:torn@1s]
    - [none, none, none, none, none, disk:slow:15ms@throughout, disk:eio:write@1s-1.3s, disk:full@1s-1.3s]
  load: {nodes: 1, duration: 6s, rate: [60, 200], burst: 2, clients: [6, 12], tail-delay: 0}
  needs: [nodes]
  optional: true
  early: true
  weight: 18
