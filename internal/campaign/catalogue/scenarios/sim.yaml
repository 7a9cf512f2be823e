# The scenarios of the sim world. docs/reference/scenarios.md describes the format.
# They were tuned on the planted bugs of the reference store. Those with 100 keys read keys long after
# they were written: with few keys, the next write soon hides a lost one.

- name: early-acknowledgement
  doc: Power fails often while syncs are slower than messages.
  faults:
    - [power:all:5ms@500ms, power:unsynced:all:5ms@500ms, power:unsynced:majority:5ms@500ms]
    - [disk:slow:all:15ms@throughout]
    - [none, none, link:loss:all:60%@throughout]
  load: {keys: [1, 4, 16], clients: [12, 24]}

- name: disjoint-quorums
  doc: Partitions change quickly, so quorums that do not intersect diverge.
  faults:
    - [partition:halves@500ms, partition:halves@500ms, partition:bridge@500ms, partition:one@500ms]
    - [none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 5, 5], n: [0], keys: [1, 4, 16], tail-delay: [0, 50ms, 50ms]}

- name: unreliable-replies
  doc: Replies arrive twice, late or never.
  faults:
    - [link:loss:all:70%@throughout, link:loss:all:70%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
    - [none, none, disk:slow:all:15ms@throughout]
  load: {nodes: [3, 3, 5], keys: [2, 4], clients: [24], reads: [0.75]}

- name: abandoned-requests
  doc: Many requests time out halfway on one key, which may stay blocked.
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [1], clients: [5], reads: [0.1], tail-delay: [0]}

- name: replies-after-restart
  doc: Replies outlive the process that sent the request.
  faults:
    - [kill:loop:one@500ms]
    - [link:delay:all:1ms:jitter=60ms@throughout]
  load: {keys: [4, 16], clients: [24]}

- name: records-left-behind
  doc: The members change while a node is unreachable.
  faults:
    - [replace@500ms, replace:live@500ms, leave, join]
    - [partition:one@500ms, kill:one@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3, 3, 3, 5], n: [3], clients: [24], deletes: [0, 0.2, 0.2], with: [no-anti-entropy], tail-delay: [0, 50ms]}

- name: large-handover
  doc: A node is replaced while it has more records than are moved at a time.
  faults:
    - [replace:live@500ms]
    - [none, partition:halves@500ms]
  load: {keys: [1000], skew: [0], reads: [0], nodes: [3], n: [3], with: [no-anti-entropy]}
  needs: [keys]

- name: requests-across-handover
  doc: Requests outlast a change of the members.
  faults:
    - [replace:live@500ms]
    - [link:loss:all:60%@throughout, link:loss:all:70%@throughout]
  load: {keys: [100], skew: [0], reads: [0, 0.75], nodes: [3], n: [3], clients: [100], with: [no-anti-entropy]}
  needs: [keys, reads]

- name: restart-after-join
  doc: Nodes restart after the members have changed.
  faults:
    - [join]
    - [kill:minority@500ms]
    - [disk:slow:all:15ms@throughout]
  load: {keys: [16], skew: [0], reads: [0.75, 0.9], nodes: [4], n: [3], clients: [24], with: [no-anti-entropy]}

- name: resurrected-deletes
  doc: A node misses deletions, or old messages return, while tombstones are collected.
  faults:
    - [link:loss:one:90%@throughout, link:duplicate:all:50%:20ms:jitter=150ms@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3], deletes: [0.2], with: ["collect,no-anti-entropy", collect]}
  needs: [deletes, with]

- name: racing-repairs
  doc: Background repairs race with requests.
  faults:
    - [link:loss:all:30%@throughout]
  load: {nodes: [3], keys: [16], skew: [0], clients: [24], reads: [0], deletes: [0], with: [eager-anti-entropy], tail-delay: [50ms]}
  needs: [with]

- name: changes-on-failed-changes
  doc: Compare-and-sets expect values that never take effect.
  faults:
    - [link:loss:all:30%@throughout]
  load: {nodes: [7], n: [3], keys: [8], clients: [48], skew: [0], reads: [0.1], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate, keys]
  weight: 4

- name: changes-on-unknown-changes
  doc: Compare-and-sets expect values whose writes have timed out.
  faults:
    - [link:loss:all:70%@throughout]
  load: {nodes: [3], keys: [4], clients: [24], skew: [0], reads: [0.75], deletes: [0], speculate: [true], tail-delay: [0]}
  needs: [speculate]
  weight: 2

- name: starved-node
  doc: Nodes race for one key while a fault stays in place.
  faults:
    - [kill:one, pause:one, partition:one]
  load: {nodes: [7], n: [3], keys: [1], clients: [8], reads: [0.1], move-every: [0], rate: [300], tail-delay: [0]}
  frozen: true

- name: damaged-quorum
  doc: Bits flip in the only copies that a quorum has.
  faults:
    - [disk:bitflip]
    - [partition:one@500ms]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9]}

- name: writes-during-repair
  doc: Clients write to records that are being repaired.
  faults:
    - [disk:bitflip]
    - [link:loss:all:60%@throughout]
  load: {keys: [16], skew: [0], reads: [0], nodes: [3], clients: [24]}

- name: failing-disks
  doc: Disks fail and work again, and a power loss then drops what failed syncs left in the page cache.
  faults:
    - [disk:eio:sync:all@200ms-600ms, disk:eio:sync:majority@200ms-600ms, disk:eio:read:majority@200ms-600ms, disk:full:all@200ms-600ms]
    - [power:all@900ms-1s]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9], nodes: [3]}
