# Operator actions and changes of the members.

- name: busy-node
  situation: actions on a single node under a high load
  doc: A cluster of one node is under high load, and operator actions run.
  worlds: [program]
  faults:
    - [action@500ms, action@500ms, action@1s, action@500ms, action@500ms, action@500ms, link:delay@3s]
    - [none, none, pause:failpoint]
  load: {nodes: [1], duration: [6s], rate: [250], burst: [0], clients: [12, 12, 24]}
  needs: [nodes]
  weight: 14

- name: action-on-faulty-node
  situation: an action that involves a faulty node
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
  early: true
  weight: 7

- name: crash-after-action
  situation: a crash around an action while a node lags
  doc: Nodes crash during and just after operator actions, while one of them lags.
  worlds: [program]
  faults:
    - [action@1s]
    - [kill:same@after=action, kill:rare@1s, kill:rare@1s, kill:rare@1s, power:rare@1s]
    - [none, link:delay:100ms:state=follower@throughout, link:delay:100ms:state=follower@throughout]
  load: {nodes: [3], duration: [12s], rate: [30], burst: [0], reads: [0.1, 0]}
  weight: 7

- name: outage-after-action
  situation: a power loss of all nodes after an action
  doc: All nodes lose power after operator actions, so that none can restore what another has left unsynced.
  worlds: [program]
  faults:
    - [action@500ms]
    - [power:unsynced:all@3s-3.3s]
  load: {duration: 6s, rate: 40, burst: 0, keys: 20}
  optional: true
  early: true

- name: maintenance
  situation: actions during other faults
  doc: Operator actions, such as compactions, run during the load and other faults.
  worlds: [program, real-time]
  faults:
    - [action@1s, action@500ms]
    - [kill:quick@2s, power@3s, partition:one@3s, link:delay@throughout, link:delay:all:50ms@throughout, link:delay:all:50ms@throughout, pause:failpoint]
  load: {nodes: [3], duration: [6s], rate: [50], burst: [2]}
  optional: true
  in:
    real-time:
      faults:
        - [action@3x]
        - [none, link:delay@throughout]
      load: {duration: 20s}

- name: membership
  situation: membership changes during other faults
  doc: The members change during other faults.
  worlds: [program, real-time]
  faults:
    - [join, leave, replace:lost, replace:live]
    - [none, partition:one@3s, kill:one@3s]
  load: {quiet-checks: [false, true]}
  in:
    real-time:
      faults:
        - [join, leave, replace:lost, replace:live]
      load: {}
      optional: true

- name: lost-only-copy
  situation: the loss of a node with the only copy of a write
  doc: A node is lost while all nodes are isolated, with the only copy of some writes.
  exposes: [linearizable, no-lost-write]
  optional: true
  faults:
    - [replace:lost@0.6s-3s]
    - [partition:all@0s-1.2s]
  load: {duration: 8s}
  in:
    # A store that queries all replicas first exposes only the writes that are in flight when the partition begins. So
    # the load is dense until then, and ends before it overwrites them.
    sim:
      optional: false
      faults:
        - [replace:lost@31ms-155ms]
        - [partition:all@0s-62ms]
      load: {duration: 400ms, max-ops: 1800, rate: 30000, clients: 144, keys: 200, reads: 0.1, tail-delay: 0.6ms}

- name: records-left-behind
  situation: a membership change while a node is unreachable
  doc: The members change while a node is unreachable.
  worlds: [sim]
  faults:
    - [replace@500ms, replace:live@500ms, leave, join]
    - [partition:one@500ms, kill:one@throughout]
  load: {keys: [100], skew: [0], reads: [0.75], nodes: [3, 3, 3, 5], n: [3], clients: [24], deletes: [0, 0.2, 0.2], with: [no-anti-entropy], tail-delay: [0, 50ms]}
  weight: 3

- name: large-handover
  situation: the replacement of a node with much data
  doc: A node is replaced while it has more records than are moved at a time.
  worlds: [sim]
  faults:
    - [replace:live@500ms]
    - [none, partition:halves@500ms]
  load: {keys: [1000], skew: [0], reads: [0], nodes: [3], n: [3], with: [no-anti-entropy]}
  needs: [keys]
  weight: 3

- name: requests-across-handover
  situation: requests that outlast a membership change
  doc: Requests outlast a change of the members.
  worlds: [sim]
  faults:
    - [replace:live@500ms]
    - [link:loss:all:60%@throughout, link:loss:all:70%@throughout]
  load: {keys: [100], skew: [0], reads: [0, 0.75], nodes: [3], n: [3], clients: [100], with: [no-anti-entropy]}
  needs: [keys, reads]
  weight: 3

- name: restart-after-join
  situation: restarts after a membership change
  doc: Nodes restart after the members have changed.
  worlds: [sim]
  faults:
    - [join]
    - [kill:minority@500ms]
    - [disk:slow:all:15ms@throughout]
  load: {keys: [16], skew: [0], reads: [0.75, 0.9], nodes: [4], n: [3], clients: [24], with: [no-anti-entropy]}
  weight: 3

# The following are derived from what a subject declares. Each thing happens alone, interrupted, and before a crash.

- &each-action
  name: each-action
  situation: repeated actions before a crash
  doc: Each operator action runs several times in the same processes, and finally before a crash of all nodes.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 40-writes
    - &alone {for each action: [briefly action or none, sleep 1.5s]}
    - *alone
    - *alone
    - await read-back
    # In one node, the other replicas would hide the damage of an action.
    - for each action: [briefly action or none, briefly action or none, briefly action or none, sleep 1s]
    - briefly power:all or kill:all or none
    - await read-back
    - for each action: [briefly action or none, sleep 1.5s, briefly power:all or kill:all or none, await read-back]
  load: {rate: 15, burst: 3, keys: 80, reads: 0.2, deletes: 0.1}

- <<: *each-action
  name: actions-without-redundancy
  situation: repeated actions with small quorums
  doc: The same happens with the smallest quorums that the promises cover, so that no replica hides a loss.
  bare: true

# Each turn begins one place later among the alternatives, so the two faults vary.
- name: action-during-two-faults
  situation: an action during two overlapping faults
  doc: Each operator action runs while one node is away and another is faulty. The operator then repeats it.
  exposes: everything
  shape: cluster
  worlds: [program, real-time]
  optional: true
  steps:
    - await 20-writes
    - for each action:
        - inject partition:one:part=right or kill:part=right or pause:part=right
        - await 10-writes
        - inject kill:part=left or link:delay:part=left:400ms or partition:one:part=left or disk:slow:part=left:300ms
        - briefly action or none
        - sleep 500ms
        - heal
        - await serving
        - briefly action or none
        - await read-back
  load: {rate: 30, burst: 3, keys: 60, reads: 0.2, deletes: 0.1}
  weight: 3

- name: interrupted-actions
  situation: a crash during an action
  doc: The nodes crash during each operator action. The operator repeats it, and a node is then cut off.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 40-writes
    - for each action:
        - briefly action or none
        - await 10-writes
        - inject action or none
        - await underway
        - briefly kill:all or power:all or none
        - heal
        - await serving
        - briefly action or none
        - inject partition:one or none
        - sleep 1s
        - heal
        - await read-back
  load: {rate: 40, keys: 60, reads: 0.2, deletes: 0.1}

# As in compactions.yaml, the node that crashes has the only reachable copy of some writes.
- name: crash-within-action
  situation: a crash while an action changes files
  doc: A node crashes when an action has created, truncated, renamed or removed a file.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  sites: "*"
  during: action
  steps:
    - for each action:
        - await 10-writes
        - briefly action:part=lead
        - inject kill:part=right or power:part=right or none as behind
        - await 20-writes
        - inject kill:part=lead:site=* or power:part=lead:site=* as crash
        - inject action:part=lead as action
        - await underway
        - sleep 300ms
        - inject kill:part=left or power:part=left or none as ahead
        - heal crash
        - heal behind
        - await read-back
        - heal ahead
        - heal action
        - await serving
        - briefly action:part=lead
  load: {rate: 20, burst: 4, keys: 40, reads: 0.1}

- name: unsynced-action
  situation: a power loss after an action has replaced a file
  doc: A node loses power when an action has replaced a file.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  sites: after-re* # rename or remove
  during: action
  steps:
    - for each action:
        - await 10-writes
        - briefly action:part=lead
        - inject kill:part=right or power:part=right or none as behind
        - await 20-writes
        - inject power:prefix:part=lead:site=* as crash
        - inject action:part=lead as action
        - await underway
        - sleep 300ms
        - inject kill:part=left or power:part=left or none as ahead
        - heal crash
        - heal behind
        - await read-back
        - heal ahead
        - heal action
        - await serving
        - briefly action:part=lead
  load: {rate: 20, burst: 4, keys: 40, reads: 0.1}

- &changing-members
  name: changing-members
  situation: membership changes without other faults
  doc: A node joins, one leaves and one is replaced, without other faults.
  exposes: everything
  extra-nodes: true # No node can leave a cluster of N.
  optional: true
  faults:
    - [join@0s-2s]
    - [leave@3s-5s]
    - [replace:live@6s-8s]
  load: {duration: 16s, rate: 60, keys: 100, reads: 0.3, deletes: 0.2}

- <<: *changing-members
  name: interrupted-changes
  situation: a partition during a membership change
  doc: Nodes are cut off while the members change.
  faults:
    - [join@0s-2s]
    - [leave@3s-5s]
    - [replace:live@6s-8s]
    - [partition:one@1.5s]

- <<: *changing-members
  name: crash-after-changes
  situation: a crash of all nodes after a membership change
  doc: All nodes crash after each change of the members.
  faults:
    - [join@0s-1s]
    - [kill:all@2s-2.2s]
    - [leave@3.5s-4.5s]
    - [kill:all@5.5s-5.7s]
    - [replace:live@7s-8s]
    - [power:all@9s-9.2s, kill:all@9s-9.2s]

- name: graceful-stops
  situation: a crash after a graceful restart
  doc: The nodes are stopped gracefully, first in turn and then together, and crash after their restart.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 20-writes
    - briefly kill:stop:part=lead:grace=10s # as in Docker
    - await serving
    - briefly kill:stop:part=left:grace=10s or none
    - await serving
    - briefly kill:stop:part=right:grace=10s or none
    - await 20-writes
    - briefly power:part=lead or kill:part=lead
    - await agreed
    - await 20-writes # so that writes are in flight during the shutdown
    - briefly kill:stop:all:grace=10s
    - briefly power:all or kill:all # before a write can sync what the shutdown has left unsynced
    - await read-back
  load: {rate: 40, keys: 30, reads: 0.3, deletes: 0.1}

- name: interrupted-stops
  situation: a crash during a graceful stop
  doc: The nodes are killed in the middle of a graceful stop, at about its first sync and a few syncs later.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 20-writes
    - briefly kill:stop:all:grace=1ms
    - await read-back
    - await 20-writes
    - briefly kill:stop:all:grace=3ms
    - await read-back
  load: {rate: 40, keys: 30, reads: 0.3, deletes: 0.1}
  in:
    real-time: # A real process may not even have received the signal after a millisecond.
      steps:
        - await 20-writes
        - briefly kill:stop:all:grace=30ms
        - await read-back
