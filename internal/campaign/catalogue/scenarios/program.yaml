# The scenarios of the program world. docs/reference/scenarios.md describes the format.
# Unless a scenario sets the duration, its fault phase lasts 10 s.
# Dense scenarios come first and have more weight. One node costs a quarter of what three do.

- name: single-node
  doc: A cluster of one node, which no replica can repair, loses power repeatedly.
  faults:
    - [power:torn@1s, power@1s, power:torn@1s, power:unsynced@1s, power:rare@1s]
    - [none, disk:slow:15ms@throughout]
  load: {nodes: [1], duration: [8s], rate: [40], burst: [4], reads: [0.1]}
  repeat: 2
  needs: [nodes]
  weight: 7

- name: busy-node
  doc: A cluster of one node is under high load, and operator actions run.
  faults:
    - [action@500ms, action@500ms, action@1s, action@500ms, link:delay@3s]
    - [none, none, pause:failpoint]
  load: {nodes: [1], duration: [6s], rate: [250], burst: [0], clients: [12, 24]}
  needs: [nodes]
  weight: 8

- name: crash-after-action
  doc: Nodes crash during and just after operator actions, while one of them lags.
  faults:
    - [action@1s]
    - [kill:same@after=action, kill:rare@1s, kill:rare@1s, kill:rare@1s, power:rare@1s]
    - [none, link:delay:100ms:state=follower@throughout, link:delay:100ms:state=follower@throughout]
  load: {nodes: [3], duration: [12s], rate: [30], burst: [0], reads: [0.1, 0]}
  weight: 7

- name: action-on-faulty-node
  doc: Operator actions involve a node that is cut off or whose disk hangs, and the others then lose their majority for a moment.
  faults:
    - [partition:one:n1@0s-3s, disk:hang:n1@0s-3s]
    - [action:n1@1s]
    - [none, pause:n2@1.5s-2.5s, pause:n0@1.5s-2.5s]
  load: {nodes: [3], duration: [6400ms], rate: [12], burst: [4], quiet-checks: [true, true, false]}
  repeat: 3
  failover: 2500ms
  weight: 4
  optional: true

- name: restarts-during-outage
  doc: While one node is cut off, the others restart, and forget what they kept in memory for it.
  faults:
    - [partition:one:n0@0s-4.5s]
    - [kill:quick:n1@2s-2.2s]
    - [kill:quick:n2@2.8s-3s]
  load: {nodes: [3], duration: [9s], clients: [24, 36], rate: [60], burst: [0]}
  repeat: 2
  failover: 2500ms
  weight: 4

- name: isolated-leader
  doc: The leader is cut off again and again, each time during a burst of writes.
  faults:
    - [partition:one:leader@1s, partition:one:leader@0s-2.5s, partition:one:leader@1s, partition:one-way:leader@0s-2.5s]
    - [none, none, action@2s]
  load: {nodes: [3], duration: [5s], clients: [24, 60], rate: [16], burst: [10], reads: [0, 0.1], quiet-checks: [true]}
  repeat: 4
  failover: 1s
  weight: 4

- name: stale-leader
  doc: A leader with slow timers outlasts its term while it is cut off. It returns, and its successor crashes.
  faults:
    - [clock:timer-drift:-99%:leader@0s-3.6s]
    - [partition:one:same@0.1s-3.2s]
    - [kill:leader@3.6s-4.3s]
  load: {nodes: [3], duration: [8s], clients: [48], rate: [20], burst: [10], reads: [0, 0.1]}
  repeat: 3
  failover: 2500ms
  weight: 4
  optional: true

- name: crash-during-catch-up
  doc: A node that has fallen behind crashes while it catches up.
  faults:
    - [partition:one:state=follower@0s-2s, kill:state=follower@0s-2s]
    - [power:rare:same@2.1s-4.9s, power:reorder:rare:same@2.1s-4.9s, power:reorder:rare:same@2.1s-4.9s, kill:rare:same@2.1s-4.9s]
  load: {nodes: [3], duration: [8s], rate: [20], burst: [2], reads: [0.1]}
  repeat: 3
  weight: 4
  optional: true

- name: repeated-kills
  doc: Nodes are killed again and again.
  faults:
    - [kill:all@3s, kill:one@2s, kill:majority@3s, kill:all@3s, kill:leader@2s]
  load: {quiet-checks: [false, true]}
  weight: 2
  optional: true

- name: stalled-node
  doc: A fault of one node stays in place, and the others must serve.
  faults:
    - [disk:hang:leader@1x, "disk:eio:leader:files={class}@1x", disk:hang:leader@1x, "disk:hang:leader:files={class}@1x", disk:eio:write:leader@1x]
  load: {nodes: [3], rate: [2]}
  frozen: true
  weight: 3

- name: maintenance
  doc: Operator actions, such as compactions, run during the load and other faults.
  faults:
    - [action@1s, action@500ms]
    - [kill:quick@2s, power@3s, partition:one@3s, link:delay@throughout, link:delay@throughout, link:delay@throughout, pause:failpoint]
  load: {nodes: [3], duration: [6s], rate: [50], burst: [2]}
  weight: 3
  optional: true

- name: power-under-load
  doc: Several nodes lose power at once, with writes in flight.
  faults:
    - [power:all@3s, power:unsynced:all@3s, power:majority@3s]
    - [none, disk:slow:all:15ms@throughout]
  weight: 2

- name: large-value
  doc: A single node accepts a value near the declared limit, and then restarts.
  faults:
    - [kill:one@4s-4.5s, power:one@4s-4.5s]
  load: {nodes: [1], duration: [8s], large-values: [1]}
  needs: [nodes, large-values]
  optional: true
  weight: 3

- name: rare-sites
  doc: Nodes crash at the file operations and failpoints that they pass least often.
  faults:
    - [kill:rare, power:rare, power:torn:rare, power:reorder:rare]
    - [none, action@2s, partition:one@4s]
  weight: 2
  optional: true

- name: long-outage
  doc: One node misses enough writes to need a snapshot.
  faults:
    - [kill:state=follower@1s-8s, partition:one:state=follower@1s-8s, partition:one:leader@1s-8s]
    - [none, none, action@3s]
  load: {rate: [30], burst: [4], quiet-checks: [false, true]}
  weight: 2
  optional: true

- name: forgetful-majority
  doc: A node that lost power forms a majority with one that has fallen behind.
  faults:
    - [partition:one:n0@0s-8s, pause:n0@0s-8s]
    - [power:n1@7.5s-8s, power:unsynced:n1@7.5s-8s]
    - [pause:n2@7.5s-19s, kill:n2@7.5s-19s]
  load: {nodes: [3], duration: [32s], rate: [6]}
  weight: 2
  optional: true

- name: slow-timers
  doc: The leader's timers run slowly while packets are lost.
  faults:
    - [clock:timer-drift:-95%:leader@2s, clock:timer-drift:-50%:leader@2s]
    - [link:loss:15%:all@throughout]
  optional: true

- name: power-during-recovery
  doc: Nodes crash again while they recover from a crash.
  faults:
    - [power:20ms@1s, power:majority:20ms@2s, kill:loop@3s]
    - [none, disk:slow:all:15ms@throughout]
  optional: true

- name: failed-sync
  doc: Syncs fail on a node, which then loses power.
  faults:
    - [disk:eio:sync:one@2s-3s, disk:eio:sync:leader@2s-3s, "disk:eio:one:files={class}@2s-3s"]
    - [power:same@after=disk]
  optional: true

- name: hung-disk
  doc: The leader's disk stops responding for several election timeouts.
  faults:
    - [disk:hang:leader@1s-8s, "disk:hang:leader:files={class}@1s-8s"]
  failover: 5s
  optional: true

- name: paused-leader
  doc: The leader freezes until another is elected, and old messages arrive late.
  faults:
    - [pause:leader@1s-5s, pause:leader@4s]
    - [none, link:hold@2s]
  load: {reads: [0, 0.75]}
  failover: 3s
  optional: true

- name: membership
  doc: The members change during other faults.
  faults:
    - [join, leave, replace:lost, replace:live]
    - [none, partition:one@3s, kill:one@3s]
  load: {quiet-checks: [false, true]}

- name: steady-load
  doc: The load is high, and only the network or the server's own code is slow at times.
  faults:
    - [link:delay@3s]
    - [none, pause:failpoint]
  load: {rate: [100], burst: [0], duration: [6s], clients: [12, 24]}
  optional: true

- name: long-quiet
  doc: After one fault the cluster is left almost idle, until timers of a minute expire.
  faults:
    - [kill:leader@1s-4s, partition:one:leader@1s-8s, power:majority@1s-3s]
  load: {nodes: [3], duration: [100s], rate: [1], burst: [200]}
  optional: true

- name: damaged-checkpoint
  doc: After a clean restart, one class of files is damaged on one node, which then crashes.
  faults:
    - ["disk:bitflip:count=1:one:files={class}@4s-5s"]
    - [kill:same@after=disk]
    - [kill:stop:all@0s-1s]
  load: {nodes: [3], duration: [44s], rate: [2], burst: [40], keys: [100]}
  survivable: true
  weight: 3

- name: damaged-files
  doc: Once timers of a minute have run, one class of files is damaged on a minority, which then restarts.
  faults:
    - ["disk:bitflip:count=1:minority:files={class}@54s-55s", "disk:bitflip:count=8:minority:files={class}@54s-55s"]
    - [kill:same@after=disk]
    - [kill:stop:all@44s-46s, kill:leader@46s-48s]
  load: {nodes: [3], duration: [112s], rate: [1], burst: [200], keys: [100]}
  survivable: true
  optional: true
