# The scenarios of the program world. docs/reference/scenarios.md describes the format.
# Unless a scenario sets the duration, its fault phase lasts 10 s.

- name: power-under-load
  doc: Several nodes lose power at once, with writes in flight.
  faults:
    - [power:all@3s, power:unsynced:all@3s, power:majority@3s]
    - [none, disk:slow:all:15ms@throughout]

- name: long-outage
  doc: One node misses enough writes to need a snapshot.
  faults:
    - [kill:state=follower@1s-8s, partition:one:state=follower@1s-8s, partition:one:leader@1s-8s]
    - [none, none, action@3s]
  load: {rate: [30]}

- name: isolated-leader
  doc: The leader is cut off during a burst of writes.
  faults:
    - [partition:one:leader@1s-4s, partition:one:leader@5s, partition:one-way:leader@5s]
  load: {clients: [24, 60], burst: [50], reads: [0, 0.1]}

- name: single-node
  doc: A cluster of one node, which no replica can repair, loses power repeatedly.
  faults:
    - [power@2s, power:unsynced@2s, power:torn@2s]
    - [none, disk:slow:15ms@throughout]
  load: {nodes: [1]}
  needs: [nodes]

- name: repeated-kills
  doc: Nodes are killed again and again.
  faults:
    - [kill:one@2s, kill:majority@3s, kill:all@3s, kill:leader@2s]

- name: maintenance
  doc: Operator actions, such as compactions, run during the load and other faults.
  faults:
    - [action@1s, action@500ms]
    - [none, kill:quick@2s, power@3s, partition:one@3s, link:delay@3s]

- name: crash-after-action
  doc: A node crashes just after an operator action.
  faults:
    - [action@2s]
    - [kill:same@after=action, power:same@after=action]
  load: {reads: [0.1]}

- name: action-on-faulty-node
  doc: Operator actions involve a node that is cut off or stalled, and the leader then changes.
  faults:
    - [partition:one:state=follower@1s-6s]
    - [action:same@2s-2.1s]
    - [none, action:same@4s-4.1s]
    - [none, pause:leader@2.2s-3.2s, kill:leader@4.2s-5s]

- name: restarts-during-outage
  doc: While one node is cut off, the others restart, and forget what they kept in memory for it.
  faults:
    - [partition:one:n0@0s-7s]
    - [kill:quick:n1@3s-3.2s]
    - [kill:quick:n2@4.5s-4.7s]
  load: {nodes: [3], clients: [24, 36], rate: [30]}

- name: slow-timers
  doc: The leader's timers run slowly while packets are lost.
  faults:
    - [clock:timer-drift:-95%:leader@2s, clock:timer-drift:-50%:leader@2s]
    - [link:loss:15%:all@throughout]

- name: stalled-node
  doc: A fault of one node stays in place, and the others must serve.
  faults:
    - [disk:hang:leader@1x, disk:eio:write:leader@1x]
  load: {rate: [3]}
  frozen: true

- name: crash-during-catch-up
  doc: A node that has fallen behind crashes just after it rejoins.
  faults:
    - [partition:one:state=follower@1s-6s]
    - [power:same@after=partition, power:reorder:same@after=partition, kill:loop:500ms:same@after=partition]
  load: {rate: [30]}

- name: power-during-recovery
  doc: Nodes crash again while they recover from a crash.
  faults:
    - [power:20ms@1s, power:majority:20ms@2s, kill:loop@3s]
    - [none, disk:slow:all:15ms@throughout]

- name: failed-sync
  doc: Syncs fail on a node, which then loses power.
  faults:
    - [disk:eio:sync:one@2s-3s, disk:eio:sync:leader@2s-3s]
    - [power:same@after=disk]

- name: hung-disk
  doc: The leader's disk stops responding for several election timeouts.
  faults:
    - [disk:hang:leader@1s-8s]

- name: paused-leader
  doc: The leader freezes until another is elected, and old messages arrive late.
  faults:
    - [pause:leader@1s-5s, pause:leader@4s]
    - [none, link:hold@2s]
  load: {reads: [0, 0.75]}

- name: membership
  doc: The members change during other faults.
  faults:
    - [join, leave, replace:lost, replace:live]
    - [none, partition:one@3s, kill:one@3s]

- name: steady-load
  doc: The load is high, and only the network is slow at times.
  faults:
    - [link:delay@3s]
  load: {rate: [100], burst: [0], duration: [8s], clients: [12, 24]}

- name: long-quiet
  doc: After one fault the cluster is left almost idle, until timers of a minute expire.
  faults:
    - [kill:leader@1s-4s, partition:one:leader@1s-8s, power:majority@1s-3s]
  load: {duration: [100s], rate: [2], burst: [100]}

- name: damaged-files
  doc: One class of files is damaged on a minority, which then restarts.
  faults:
    - ["disk:bitflip:count=1:minority:files={class}@54s-55s", "disk:bitflip:count=8:minority:files={class}@54s-55s"]
    - [kill:same@after=disk]
    - [none, kill:leader@46s-48s]
  load: {nodes: [3, 5], duration: [112s], rate: [2], burst: [100], keys: [100]}
  survivable: true
