# The scenarios of the docker and local worlds. docs/reference/scenarios.md describes the format.
# Those that most often break real databases come first. A run is extended for each failover and each
# restart, so most entries give a count of episodes and no times.

- name: unsynced-commits
  doc: The only node repeatedly loses all that it has not synced. Most keys are then read before they are overwritten.
  shape: single-node
  faults:
    - [power:unsynced:20ms@8x, power:20ms@8x]
  load: {duration: 12s, reads: 0.75, burst: 0}
  weight: 6

- name: interrupted-commits
  doc: The only node repeatedly loses power with writes in flight, and keeps a part of them.
  shape: single-node
  faults:
    - [power:20ms@6x]
  load: {duration: 10s}
  weight: 4

- name: stopped-node
  doc: The only node crashes and freezes.
  shape: single-node
  faults:
    - [kill:quick@3x]
    - [pause@1x]
  load: {duration: 10s}

- name: isolated-leader
  doc: The leader is cut off from the other nodes until one of them takes over. Its clients still reach it.
  shape: cluster
  faults:
    - [partition:one:leader@2x, partition:one-way:leader@2x]
  weight: 3

- name: total-outage
  doc: All nodes lose power or crash at once, with writes in flight.
  shape: cluster
  faults:
    - [power:all@1x, kill:all@2x, power:unsynced:all@2x] # a cluster may take a minute to form again
  load: {duration: 12s}
  weight: 3

- name: stopped-leader
  doc: The leader crashes or freezes until another node takes over, and then returns.
  shape: cluster
  faults:
    - [kill:leader@1x, power:leader@1x]
    - [pause:leader@1x]
  weight: 2

- name: repeated-crashes
  doc: Single nodes crash, and restart before the others react.
  faults:
    - [kill:quick:one@4x, power:one:20ms@4x, kill:stop:one@4x]
  load: {duration: 20s}
  optional: true

- name: lagging-replicas
  doc: The leader crashes while its messages are delayed.
  shape: cluster
  faults:
    - [kill:leader@2x, power:leader@2x]
    - [link:delay:all:100ms@throughout]
  optional: true
  weight: 2

- name: maintenance
  doc: Operator actions, such as switchovers, run under load.
  faults:
    - [action@3x]
    - [none, link:delay@throughout]
  load: {duration: 20s}
  optional: true

- name: split-network
  doc: The network splits in changing ways, for about as long as a failover takes.
  shape: cluster
  faults:
    - [partition, partition:bridge, partition:halves]
  optional: true
  weight: 2

- name: long-outage
  doc: One node is away until timeouts of half a minute expire.
  shape: cluster
  faults:
    - [partition:one@0s-35s, kill:one@0s-35s, pause:one@0s-35s]
  load: {duration: 60s}
  optional: true

- name: crash-during-catch-up
  doc: A node that has fallen behind crashes while it catches up.
  shape: cluster
  faults:
    - [partition:one:state=follower@2x, partition:one:leader@2x]
    - [kill:same@after=partition, power:same@after=partition]
  optional: true

- name: lost-replies
  doc: Connections break, so that clients and nodes retry requests that may have succeeded.
  faults:
    - [link:reset@4s, partition:clients@4s, link:loss@4s]
  optional: true

- name: skewed-clocks
  doc: Clocks jump while the leader is replaced.
  faults:
    - [clock:jump@3x]
    - [partition:one:leader@1x, pause:leader@1x]
  optional: true

- name: membership
  doc: The members change under load.
  faults:
    - [join, leave, replace:lost, replace:live]
  optional: true
