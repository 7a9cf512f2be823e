# The scenarios of hunts, in the format of docs/reference/scenarios.md. worlds says where an entry runs.
# In program, the weights follow the finds per CPU second on the published bugs, so cheap scenarios have more runs.
#
# A sequence of faults has the steps of aimed.yaml, and steps-of shares those of an entry there. Unlike an aimed run, a
# hunt varies their faults, the workload and the server's options. Periodic faults race with the store on purpose, so
# entries with those keep rows or tracks.

- &combined
  name: combined
  doc: Operator actions and faults of the network, the processes, the disks and the clocks meet in every combination.
  worlds: [program]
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
  load: {nodes: [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5], duration: 8s, rate: [20, 30], burst: 2, clients: [6, 12, 24], keys: [4, 16, 30], preempt: false, tail-delay: 0}
  repeat: 2
  failover: 2500ms
  optional: true
  weight: 26

- <<: *combined
  worlds: [sim]
  load: {duration: 8s, rate: 150}
  weight: 2

- name: combined-on-one-node
  doc: The same on a cluster of one node, which no replica can repair, and under a higher load.
  worlds: [program]
  tracks:
    - [action@500ms, action@500ms, action@500ms, none]
    - [none, none, pause:failpoint, kill:rare@1s, power:rare@1s, power:torn@1s, power:torn@1s]
    - [none, none, none, none, none, disk:slow:15ms@throughout, disk:eio:write@1s-1.3s, disk:full@1s-1.3s]
  load: {nodes: 1, duration: 6s, rate: [60, 200], burst: 2, clients: [6, 12], tail-delay: 0}
  needs: [nodes]
  optional: true
  weight: 18

# Whole programs. Unless a scenario sets the duration, its fault phase lasts 10 s. One node costs a quarter of what
# three do.

- name: single-node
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

- name: large-value
  doc: A single node accepts a value near the declared limit, and then restarts.
  worlds: [program]
  faults:
    - [kill:one@4s-4.5s, power:one@4s-4.5s]
  load: {nodes: [1], duration: [8s], large-values: [1]}
  needs: [nodes, large-values]
  optional: true
  weight: 7

- name: busy-node
  doc: A cluster of one node is under high load, and operator actions run.
  worlds: [program]
  faults:
    - [action@500ms, action@500ms, action@1s, action@500ms, action@500ms, action@500ms, link:delay@3s]
    - [none, none, pause:failpoint]
  load: {nodes: [1], duration: [6s], rate: [250], burst: [0], clients: [12, 12, 24]}
  needs: [nodes]
  weight: 14

- name: stale-leader
  doc: A leader with slow timers outlasts its term while it is cut off. It returns, and its successor crashes.
  worlds: [program]
  steps:
    - await 20-writes
    - inject clock:timer-drift:-99%:part=lead
    - sleep 100ms
    - inject partition:one:part=lead as away
    - await serving
    - sleep 2s
    - heal away
    - sleep 600ms
    - heal
    - inject kill:leader
    - sleep 600ms
  load: {nodes: [3], clients: [48], rate: [30], burst: [0], reads: [0.1], preempt: [false], tail-delay: [0]}
  repeat: 3
  optional: true
  weight: 7

- name: restarts-during-outage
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

- name: action-on-faulty-node
  doc: Operator actions involve a node that is cut off or whose disk hangs, and the others then lose their majority for a moment.
  worlds: [program]
  faults:
    - [partition:one@0s-3.5s, partition:one@0s-3.5s, partition:one@0s-3.5s, disk:hang:one@0s-3.5s]
    - [action@500ms]
    - [pause:leader@2s, pause:leader@2s, pause:one@1s]
  load: {nodes: [3], duration: [8s], rate: [15], burst: [2], clients: [6, 12], preempt: [false]}
  repeat: 3
  failover: 2500ms
  optional: true
  weight: 7

- name: stalled-node
  doc: A fault of one node stays in place, and the others must serve.
  worlds: [program]
  faults:
    - [disk:hang:leader@1x, "disk:eio:leader:files={class}@1x", disk:hang:leader@1x, "disk:hang:leader:files={class}@1x", disk:eio:write:leader@1x]
  load: {nodes: [3, 3, 5], rate: [2]}
  frozen: true
  weight: 2

- name: crash-during-catch-up
  doc: A node that has fallen behind crashes while it catches up.
  worlds: [program]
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

- name: forgetful-majority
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

- name: power-under-load
  steps-of: power-outages
  worlds: [program]

- name: damaged-checkpoint
  doc: After a clean restart, one class of files is damaged on one node, which then crashes.
  worlds: [program]
  faults:
    - ["disk:bitflip:count=1:one:files={class}@5s-6s", "disk:bitflip:count=4:one:files={class}@5s-6s"]
    - [kill:same@after=disk, kill:stop:same@after=disk]
    - [kill:stop:all@0s-1s]
  load: {nodes: [3], duration: [44s], rate: [2], burst: [40], keys: [16], preempt: [false]}
  survivable: true
  optional: true # a class of files may have no data to damage
  early: true
  weight: 6

- name: isolated-leader
  doc: The leader is cut off again and again, each time during a burst of writes.
  worlds: [program]
  faults:
    - [partition:one:leader@1s, partition:one:leader@0s-2.5s, partition:one:leader@1s, partition:one-way:leader@0s-2.5s]
    - [none, none, action@2s]
  load: {nodes: [3], duration: [5s], clients: [24, 60], rate: [16], burst: [10], reads: [0, 0.1], quiet-checks: [true]}
  repeat: 4
  failover: 1s
  weight: 8

- name: crash-after-action
  doc: Nodes crash during and just after operator actions, while one of them lags.
  worlds: [program]
  faults:
    - [action@1s]
    - [kill:same@after=action, kill:rare@1s, kill:rare@1s, kill:rare@1s, power:rare@1s]
    - [none, link:delay:100ms:state=follower@throughout, link:delay:100ms:state=follower@throughout]
  load: {nodes: [3], duration: [12s], rate: [30], burst: [0], reads: [0.1, 0]}
  weight: 7

- name: outage-after-action
  doc: All nodes lose power after operator actions, so that none can restore what another has left unsynced.
  worlds: [program]
  faults:
    - [action@500ms]
    - [power:unsynced:all@3s-3.3s]
  load: {duration: 6s, rate: 40, burst: 0, keys: 20}
  optional: true
  early: true

- name: repeated-kills
  doc: Nodes are killed again and again.
  worlds: [program]
  faults:
    - [kill:all@3s, kill:one@2s, kill:majority@3s, kill:all@3s, kill:leader@2s]
  load: {quiet-checks: [false, true]}
  optional: true

- name: maintenance
  doc: Operator actions, such as compactions, run during the load and other faults.
  worlds: [program]
  faults:
    - [action@1s, action@500ms]
    - [kill:quick@2s, power@3s, partition:one@3s, link:delay@throughout, link:delay:all:50ms@throughout, link:delay:all:50ms@throughout, pause:failpoint]
  load: {nodes: [3], duration: [6s], rate: [50], burst: [2]}
  optional: true

- name: rare-sites
  doc: Nodes crash at the file operations and failpoints that they pass least often.
  worlds: [program]
  faults:
    - [kill:rare, power:rare, power:torn:rare, power:reorder:rare]
    - [none, action@2s, partition:one@4s]
  optional: true

- name: long-outage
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

- name: slow-timers
  doc: The leader's timers run slowly while packets are lost.
  worlds: [program]
  faults:
    - [clock:timer-drift:-95%:leader@2s, clock:timer-drift:-50%:leader@2s]
    - [link:loss:15%:all@throughout]
  optional: true

- name: power-during-recovery
  doc: Nodes crash again while they recover from a crash.
  worlds: [program]
  faults:
    - [power:20ms@1s, power:majority:20ms@2s, kill:loop@3s]
    - [none, disk:slow:all:15ms@throughout]
  optional: true

- name: failed-sync
  doc: Syncs fail on a node, which then loses power.
  worlds: [program]
  steps:
    - inject disk:eio:sync:part=lead or disk:eio:part=lead:files=*
    - await hit
    - sleep 500ms
    - heal
    - sleep 100ms
    - briefly power:part=lead
    - await read-back
  repeat: 2
  optional: true

- name: hung-disk
  doc: The leader's disk stops responding for several election timeouts.
  worlds: [program]
  faults:
    - [disk:hang:leader@1s-8s, "disk:hang:leader:files={class}@1s-8s"]
  failover: 5s
  optional: true

- name: paused-leader
  steps-of: paused-leader
  worlds: [program]
  load: {reads: [0, 0.75], clients: [48]}
  optional: true

- name: membership
  doc: The members change during other faults.
  worlds: [program]
  faults:
    - [join, leave, replace:lost, replace:live]
    - [none, partition:one@3s, kill:one@3s]
  load: {quiet-checks: [false, true]}

- name: steady-load
  doc: The load is high, and only the network or the server's own code is slow at times.
  worlds: [program]
  faults:
    - [link:delay@3s]
    - [none, pause:failpoint]
  load: {rate: [100], burst: [0], duration: [6s], clients: [12, 24]}
  optional: true

- name: long-quiet
  doc: After one fault the cluster is left almost idle, until timers of a minute expire.
  worlds: [program]
  faults:
    - [kill:leader@1s-4s, partition:one:leader@1s-8s, power:majority@1s-3s]
  load: {nodes: [3], duration: [100s], rate: [1], burst: [200]}
  optional: true

- name: damaged-files
  doc: Once timers of a minute have run, one class of files is damaged on a minority, which then restarts.
  worlds: [program]
  faults:
    - ["disk:bitflip:count=1:minority:files={class}@54s-55s", "disk:bitflip:count=8:minority:files={class}@54s-55s"]
    - [kill:same@after=disk]
    - [kill:stop:all@44s-46s, kill:leader@46s-48s]
  load: {nodes: [3], duration: [112s], rate: [1], burst: [200], keys: [100]}
  survivable: true
  optional: true

# State machines. These were tuned on the planted bugs of the reference store. Those with 100 keys read keys long after
# they were written: with few keys, the next write soon hides a lost one.

- name: early-acknowledgement
  doc: Power fails often while syncs are slower than messages.
  worlds: [sim]
  faults:
    - [power:all:5ms@500ms, power:unsynced:all:5ms@500ms, power:unsynced:majority:5ms@500ms]
    - [disk:slow:all:15ms@throughout]
    - [none, none, link:loss:all:60%@throughout]
  load: {keys: [1, 4, 16], clients: [12, 24]}

- name: disjoint-quorums
  doc: Partitions change quickly, so quorums that do not intersect diverge.
  worlds: [sim]
  faults:
    - [partition:halves@500ms, partition:halves@500ms, partition:bridge@500ms, partition:one@500ms]
    - [none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 5, 5], n: [0], keys: [1, 4, 16], tail-delay: [0, 50ms, 50ms]}

- name: unreliable-replies
  doc: Replies arrive twice, late or never.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout, link:loss:all:70%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
    - [none, none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 3, 5], keys: [2, 4], clients: [24], reads: [0.75]}

- name: abandoned-requests
  doc: Many requests time out halfway on one key, which may stay blocked.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [1], clients: [5], reads: [0.1], tail-delay: [0]}

- name: replies-after-restart
  doc: Replies outlive the process that sent the request.
  worlds: [sim]
  faults:
    - [kill:loop:one@500ms]
    - [link:delay:all:1ms:jitter=60ms@throughout]
  load: {keys: [4, 16], clients: [24]}

- name: records-left-behind
  doc: The members change while a node is unreachable.
  worlds: [sim]
  faults:
    - [replace@500ms, replace:live@500ms, leave, join]
    - [partition:one@500ms, kill:one@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3, 3, 3, 5], n: [3], clients: [24], deletes: [0, 0.2, 0.2], with: [no-anti-entropy], tail-delay: [0, 50ms]}

- name: large-handover
  doc: A node is replaced while it has more records than are moved at a time.
  worlds: [sim]
  faults:
    - [replace:live@500ms]
    - [none, partition:halves@500ms]
  load: {keys: [1000], skew: [0], reads: [0], nodes: [3], n: [3], with: [no-anti-entropy]}
  needs: [keys]

- name: requests-across-handover
  doc: Requests outlast a change of the members.
  worlds: [sim]
  faults:
    - [replace:live@500ms]
    - [link:loss:all:60%@throughout, link:loss:all:70%@throughout]
  load: {keys: [100], skew: [0], reads: [0, 0.75], nodes: [3], n: [3], clients: [100], with: [no-anti-entropy]}
  needs: [keys, reads]

- name: restart-after-join
  doc: Nodes restart after the members have changed.
  worlds: [sim]
  faults:
    - [join]
    - [kill:minority@500ms]
    - [disk:slow:all:15ms@throughout]
  load: {keys: [16], skew: [0], reads: [0.75, 0.9], nodes: [4], n: [3], clients: [24], with: [no-anti-entropy]}

- name: resurrected-deletes
  doc: A node misses deletions, or old messages return, while tombstones are collected.
  worlds: [sim]
  faults:
    - [link:loss:one:90%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3], deletes: [0.2], with: ["collect,no-anti-entropy", collect]}
  needs: [deletes, with]

- name: racing-repairs
  doc: Background repairs race with requests.
  worlds: [sim]
  faults:
    - [link:loss:all:30%@throughout]
  load: {nodes: [3], keys: [16], skew: [0], clients: [24], reads: [0], deletes: [0], with: [eager-anti-entropy], tail-delay: [50ms]}
  needs: [with]

- name: changes-on-failed-changes
  doc: Compare-and-sets expect values that never take effect. Fast timers make the proposers overtake each other.
  worlds: [sim]
  faults:
    - [link:loss:all:50%@throughout]
    - [clock:timer-drift:900%:all@throughout]
  load: {nodes: [4, 7], n: [3], keys: [16], clients: [100], skew: [0], reads: [0.05], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate, keys]
  weight: 4

- name: changes-on-unknown-changes
  doc: Compare-and-sets expect values whose writes have timed out.
  worlds: [sim]
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [4], clients: [24], skew: [0], reads: [0.75], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate]
  weight: 2

- name: starved-node
  doc: Nodes race for one key while a fault stays in place.
  worlds: [sim]
  faults:
    - [kill:one, pause:one, partition:one]
  load: {nodes: [7], n: [3], keys: [1], clients: [8], reads: [0.1], move-every: [0], rate: [300], tail-delay: [0]}
  frozen: true

- name: damaged-quorum
  doc: Bits flip in the only copies that a quorum has.
  worlds: [sim]
  faults:
    - [disk:bitflip]
    - [partition:one@500ms]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9]}

- name: writes-during-repair
  doc: Clients write to records that are being repaired.
  worlds: [sim]
  faults:
    - [disk:bitflip]
    - [link:loss:all:60%@throughout]
  load: {keys: [16], skew: [0], reads: [0], nodes: [3], clients: [24]}

- name: failing-disks
  doc: Disks fail and work again, and a power loss then drops what failed syncs left in the page cache.
  worlds: [sim]
  faults:
    - [disk:eio:sync:all@200ms-600ms, disk:eio:sync:majority@200ms-600ms, disk:eio:read:majority@200ms-600ms, disk:full:all@200ms-600ms]
    - [power:all@900ms-1s]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9], nodes: [3]}

# Real time. Those that most often break real databases come first. A run is extended for each failover and each
# restart, so most entries give a count of episodes and no times.

- name: unsynced-commits
  doc: The only node repeatedly loses all that it has not synced. Most keys are then read before they are overwritten.
  worlds: [docker, local]
  shape: single-node
  faults:
    - [power:unsynced:20ms@8x, power:20ms@8x]
  load: {duration: 12s, reads: 0.75, burst: 0}
  weight: 6

- name: interrupted-commits
  doc: The only node repeatedly loses power with writes in flight, and keeps a part of them.
  worlds: [docker, local]
  shape: single-node
  faults:
    - [power:20ms@6x]
  load: {duration: 10s}
  weight: 4

- name: stopped-node
  doc: The only node crashes and freezes.
  worlds: [docker, local]
  shape: single-node
  faults:
    - [kill:quick@3x]
    - [pause@1x]
  load: {duration: 10s}

- name: isolated-leader
  doc: The leader is cut off from the other nodes until one of them takes over. Its clients still reach it.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [partition:one:leader@2x, partition:one-way:leader@2x]
  weight: 3

- name: total-outage
  doc: All nodes lose power or crash at once, with writes in flight.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [power:all@1x, kill:all@2x, power:unsynced:all@2x] # a cluster may take a minute to form again
  load: {duration: 12s}
  weight: 3

- name: stopped-leader
  doc: The leader crashes or freezes until another node takes over, and then returns.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [kill:leader@1x, power:leader@1x]
    - [pause:leader@1x]
  weight: 2

- name: repeated-crashes
  doc: Single nodes crash, and restart before the others react.
  worlds: [docker, local]
  faults:
    - [kill:quick:one@4x, power:one:20ms@4x, kill:stop:one@4x]
  load: {duration: 20s}
  optional: true

- name: lagging-replicas
  doc: The leader crashes while its messages are delayed.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [kill:leader@2x, power:leader@2x]
    - [link:delay:all:100ms@throughout]
  optional: true
  weight: 2

- name: maintenance
  doc: Operator actions, such as switchovers, run under load.
  worlds: [docker, local]
  faults:
    - [action@3x]
    - [none, link:delay@throughout]
  load: {duration: 20s}
  optional: true

- name: split-network
  doc: The network splits in changing ways, for about as long as a failover takes.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [partition, partition:bridge, partition:halves]
  optional: true
  weight: 2

- name: long-outage
  steps-of: long-outage
  worlds: [docker, local]
  shape: cluster
  optional: true

- name: crash-during-catch-up
  doc: A node that has fallen behind crashes while it catches up.
  worlds: [docker, local]
  shape: cluster
  faults:
    - [partition:one:state=follower@2x, partition:one:leader@2x]
    - [kill:same@after=partition, power:same@after=partition]
  optional: true

- name: lost-replies
  doc: Connections break, so that clients and nodes retry requests that may have succeeded.
  worlds: [docker, local]
  faults:
    - [link:reset@4s, partition:clients@4s, link:loss@4s]
  optional: true

- name: skewed-clocks
  doc: Clocks jump while the leader is replaced.
  worlds: [docker, local]
  faults:
    - [clock:jump@3x]
    - [partition:one:leader@1x, pause:leader@1x]
  optional: true

- name: membership
  doc: The members change under load.
  worlds: [docker, local]
  faults:
    - [join, leave, replace:lost, replace:live]
  optional: true

- <<: *combined
  worlds: [docker, local]
  load: {duration: 8s}
  weight: 8
