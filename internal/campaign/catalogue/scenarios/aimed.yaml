# The aimed runs of every campaign, the most productive first. They have the format of docs/reference/scenarios.md,
# with these differences:
#
#   exposes      The claims that the entry is aimed at. linearizable stands for all claims about what clients observe,
#                no-lost-write for those about the final data, and recovers for no-crash and the like.
#   worlds       Where the entry runs. The default is everywhere.
#   extra-nodes  The cluster has two nodes more than N, if the subject permits that.
#   steps        They become a fault list with the parts and conditions of docs/reference/faults.md#steps:
#                  inject A or B [or none] [as NAME]   begins the first possible fault; later rounds prefer the next
#                  briefly A or B [or none]            also heals it at once
#                  heal [NAME]                         heals one fault, or all; the end of the steps does so too
#                  await CONDITION, sleep DURATION     between two changes, the conditions come first
#                  sleep N timeouts                    that many operation timeouts
#                A run counts only if its conditions were met, and each fault without "or none" took effect.
#   repeat       How often the steps occur in a simulated run. In real time it is half as often.
#   full-length  The entry is left out, not shortened, if the user has chosen too short a duration.
#   walks        The entry has this many runs with random steps; see walk.go.
#   faults       One fault per row, for what steps cannot do. Without any of these three, a run has its request's faults.
#   sites        A pattern. The entry has a run for each matching site, whose name replaces a pattern that is only *.
#                In files=*, its file does.
#   during       The procedure with those sites. A probe finds them, under the load of the first such entry.
#   early        In real time the entry runs first, so that even a short test has a crash, a partition and skew.
#   optional     In real time it runs after the others, and a default Go test makes it only if there is time.

- name: power-outages
  doc: All nodes lose power again and again, so that no replica can restore what another has not synced.
  exposes: &everything [linearizable, no-lost-write, converges, recovers]
  early: true
  steps:
    - await 25-writes
    - briefly power:unsynced:all or power:all or kill:all
    - await read-back
  repeat: 4
  load: {rate: 40, burst: 5, keys: 20, reads: 0.2, deletes: 0.1, write-once: 0.3}

- name: lagging-replica
  doc: One node misses many writes and deletes, and its own clients cannot reach a quorum.
  exposes: *everything
  shape: cluster
  extra-nodes: true
  steps:
    - sleep 1s
    - inject partition:one:part=left or kill:one:part=left or pause:one:part=left or power:one:part=left
    - sleep 6s
    - heal
    - await agreed
  load: {rate: 80, keys: 100, reads: 0.2, deletes: 0.25, backlog: 16}

- &deposed-leader
  name: deposed-leader
  worlds: [sim, program]
  doc: The leader is cut off until the others serve, and its clients keep reading.
  exposes: *everything
  shape: cluster
  early: true
  steps:
    - inject partition:one:part=lead or pause:part=lead
    - await 4-writes
    - heal
    - await agreed
  repeat: 6
  load: {rate: 100, keys: 4, clients: 96, reads: 0.6}

- <<: *deposed-leader
  worlds: [docker, local] # whose few clients would all be waiting at a higher rate
  load: {rate: 30, keys: 4, clients: 24, reads: 0.6}

- name: paused-leader
  doc: The leader stops until the others serve. It resumes with an old lease, and with old replies in its buffers.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject link:delay:part=lead:40ms or none
    - sleep 100ms
    - inject pause:part=lead
    - await 6-writes
  repeat: 4
  load: {rate: 60, keys: 3, clients: 96, reads: 0.6}

- name: stranded-writes
  doc: The leader alone has many writes, and the others then accept a few. Each side meets the third node in turn.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject kill:part=left-right or power:part=left-right as others
    - sleep 200ms
    - inject kill:part=lead or power:part=lead as lead
    - sleep 200ms
    - heal others
    - await elected
    - await serving
    - inject kill:part=left or power:part=left as left
    - briefly kill:part=right or power:part=right
    - heal lead
    - await read-back
    - briefly kill:part=lead-right or power:part=lead-right
    - heal left
    - await agreed
  repeat: 4
  load: {rate: 4, burst: 50, keys: 20, clients: 48, reads: 0.2}

- name: handover
  doc: One half misses some writes, and returns as the others fail. Only one node can then hand those writes over.
  exposes: *everything
  shape: cluster
  steps:
    - inject kill:part=right or power:part=right or pause:part=right as behind
    - await 10-writes
    - inject kill:part=lead or power:part=lead or pause:part=lead as lead
    - inject link:delay:all:40ms or none
    - heal behind
    - await read-back
    - await 5-writes
    - inject kill:part=left-right or power:part=left-right or none
    - heal lead
    - sleep 500ms
  repeat: 3
  load: {rate: 30, burst: 5, keys: 4, clients: 24, reads: 0.5, deletes: 0.1}

- name: unsynced-follower
  doc: The only follower with the latest writes loses power as the leader fails. The cluster goes on without the leader.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  steps:
    - inject kill:part=right or power:part=right as behind
    - await 5-writes
    - inject kill:part=lead or power:part=lead
    - briefly power:unsynced:part=left or power:part=left or none
    - heal behind
    - await read-back
  repeat: 4
  load: {rate: 20, burst: 3, keys: 20, reads: 0.2}

- name: slow-quorums
  doc: Every link has its own delays, so many clients read a key while a write has reached only some replicas.
  exposes: [linearizable]
  shape: cluster
  extra-nodes: true
  steps:
    - inject link:delay:all:1ms:jitter=120ms or link:loss:all:20%
    - sleep 3.7s
  load: {rate: 200, keys: 1, clients: 24, reads: 0.9}

- name: failed-writes
  doc: The disks reject writes, and the nodes then restart without what they held only in memory.
  exposes: *everything
  steps:
    - await 10-writes
    - inject disk:eio:write:all or disk:full:all
    - await hit
    - sleep 300ms
    - heal
    - sleep 100ms
    - briefly kill:all or none
    - await read-back
    - await serving
    - inject disk:eio:sync:all or none
    - await hit
    - sleep 300ms
    - heal
    - sleep 100ms
    - briefly power:all or none
    - await read-back
  load: {rate: 60, keys: 20, reads: 0.2}

- name: failing-leader
  doc: The leader's disk rejects a few writes, and the leader stays up if it can.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject disk:eio:write:part=lead or disk:eio:sync:part=lead
    - await hit
    - heal
    - sleep 200ms
    - briefly kill:part=right or none
    - await agreed
  repeat: 3
  load: {rate: 20, burst: 3, keys: 20, reads: 0.2}

- name: rejoining-leader
  doc: A leader accepts writes that nobody else gets. It rejoins its successor, and is then restarted.
  exposes: *everything
  shape: cluster
  steps:
    - inject partition:one-way:part=lead or partition:one:part=lead
    - await 5-writes
    - heal
    - await read-back
    - await recast
    - inject partition:one:part=lead
    - inject link:reset:part=lead:100% or none # so that no connection delivers its data afterwards
    - await 5-writes
    - heal
    - await agreed
    - briefly kill:part=lead or power:part=lead or none
    - await agreed
  repeat: 2
  load: {rate: 20, burst: 3, keys: 20, clients: 24, reads: 0.2}

- name: deaf-leader
  doc: The others hear the leader, and it hears nothing. They are a majority, and have to serve without it.
  exposes: [progresses]
  shape: cluster
  steps:
    - inject partition:deaf:part=lead or kill:part=lead or pause:part=lead or power:part=lead
    - await serving
    - sleep 5 timeouts
  full-length: true
  load: {rate: 20, keys: 2}

- name: absent-leader
  doc: The leader stays away in each of the other ways, and no healthy node may stall.
  exposes: [progresses]
  shape: cluster
  optional: true
  steps:
    - inject kill:part=lead or none
    - await serving
    - sleep 5 timeouts
    - heal
    - await recast
    - inject pause:part=lead or none
    - await serving
    - sleep 5 timeouts
    - heal
    - await recast
    - inject power:part=lead or none
    - await serving
    - sleep 5 timeouts
  full-length: true
  load: {rate: 20, keys: 2}

- name: torn-writes
  doc: Power fails in the middle of a write. The nodes then append to their logs, and have to recover again.
  exposes: *everything
  steps:
    - await 15-writes
    - briefly power:torn:all or power:padded:all
  repeat: 5
  load: {rate: 40, burst: 5, keys: 20, reads: 0.2, write-once: 0.3}

# A short record seldom spans two sectors, so one outage of all nodes tears a write on only one of them.
- name: torn-replicas
  doc: A node appends to a torn write and restarts again. It then has the only reachable copy of some writes.
  exposes: *everything
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject kill:part=right or power:part=right as behind
    - await 5-writes
    - briefly power:torn:part=lead or power:padded:part=lead
    - await 8-writes
    - inject kill:part=left or power:part=left
    - briefly kill:part=lead or power:part=lead
    - heal behind
    - await read-back
  repeat: 3
  load: {rate: 50, burst: 4, keys: 100, reads: 0.1}

- name: skew-during-outage
  doc: Clocks are wrong while a node is away, so the writes that it misses have misleading timestamps.
  exposes: *everything
  early: true
  steps:
    - await 30-writes
    - inject kill:one:part=left or partition:one:part=left or none
    - sleep 300ms
    - inject clock:jump:-5s:part=lead or clock:jump:5s:part=lead
    - sleep 1.7s
    - inject clock:jump:5s:part=right or none
    - sleep 1s
    - heal
    - await 10-writes
    - inject clock:jump:-5s:part=left-right or none
    - sleep 700ms
  load: {rate: 80, keys: 20, reads: 0.3, deletes: 0.1, write-once: 0.5}

- name: changing-quorums
  doc: Each node is cut off in turn, so every quorum includes a replica that has just missed some writes.
  exposes: *everything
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

- name: interrupted-election
  doc: A node votes for a new leader, and restarts before it has that leader's entries. The old leader then returns.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject kill:part=right or power:part=right as behind
    - await 3-writes
    - inject kill:part=lead or power:part=lead as lead
    - inject link:delay:all:80ms or none as slow
    - heal behind
    - await elected
    - inject kill:part=right or power:part=right as voter
    - sleep 100ms
    - inject kill:part=left or power:part=left
    - heal slow
    - heal lead
    - heal voter
    - await 10-writes
    - heal
    - await agreed
  repeat: 2
  load: {rate: 20, burst: 3, keys: 12, reads: 0.2}

- &random-walk
  name: random-walk
  doc: Random faults move through the cluster, each as soon as it has reacted to the previous one.
  exposes: *everything
  shape: cluster
  worlds: [program]
  optional: true
  walks: 16
  load: {rate: 15, burst: 4, keys: 6, clients: 24, reads: 0.35, deletes: 0.1}

- <<: *random-walk
  worlds: [docker, local]
  walks: 1

- &long-outage
  name: long-outage
  doc: One node is away until failure detectors, hints and retries have given up on it.
  exposes: *everything
  shape: cluster
  worlds: [sim, program]
  steps:
    - inject partition:one or kill:one or pause:one or power:one
    - sleep 70s
  full-length: true
  load: {rate: 3, burst: 60, keys: 40, reads: 0.3, deletes: 0.2}
  needs: [rate]

- <<: *long-outage
  worlds: [docker, local]
  optional: true
  steps:
    - inject partition:one or kill:one or pause:one
    - sleep 35s
  load: {rate: 20, keys: 100, reads: 0.3, deletes: 0.2}
  needs: []

- name: restarts-during-outage
  doc: While one node is down, the others restart and forget what they kept in memory for it. It returns with old data.
  exposes: *everything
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

- name: repeated-requests
  doc: One node's replies are so late that it repeats its requests, across a compaction. All nodes then restart.
  exposes: [linearizable, no-lost-write, converges]
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject link:delay:part=left:400ms
    - await 240-writes
    - heal
    - briefly kill:all or power:all or none
    - await read-back
  repeat: 3
  load: {rate: 200, keys: 60, clients: 72, reads: 0.1}

- name: slow-syncs
  doc: Syncs are slower than messages, so clients can see a write before any disk has it. Then power fails.
  exposes: [linearizable, no-lost-write]
  optional: true
  steps:
    - inject disk:slow:all:30ms or none
    - await 3-writes
    - briefly power:unsynced:all or power:majority
    - await read-back
  repeat: 6
  load: {rate: 40, burst: 4, keys: 4, clients: 24, reads: 0.8}

- &abandoned-writes
  name: abandoned-writes
  doc: Writes fail after they have reached one replica. The others return, and clients read while that replica is slow.
  exposes: [linearizable]
  shape: cluster
  worlds: [sim, docker, local]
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

- <<: *abandoned-writes
  worlds: [program] # which has fewer rounds
  repeat: 5

- name: late-replies
  doc: Replies arrive after requests were sent again, and after their senders have restarted.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  optional: true
  extra-nodes: true
  steps:
    - inject link:loss:all:25% or link:delay:part=lead:150ms
    - sleep 600ms
    - briefly kill:one or none
    - sleep 600ms
  repeat: 3
  load: {rate: 120, keys: 5, clients: 24, cold-keys: true, reads: 0.7}

- name: stalled-node
  doc: One node and its disk are so slow that requests time out, and their replies arrive afterwards.
  exposes: [linearizable, no-lost-write, recovers]
  shape: cluster
  optional: true
  steps:
    - inject link:delay:one:part=left:400ms or pause:one:part=left
    - inject disk:slow:part=left:120ms or none
    - sleep 4s
  load: {rate: 120, keys: 10, clients: 9, reads: 0.7, cold-keys: true}

- name: no-quorum
  doc: No node reaches another, so hundreds of requests fail. Whatever they held must be released.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject partition:all or kill:majority
    - sleep 4.5s
  load: {rate: 120, keys: 10, clients: 24, reads: 0.3, deletes: 0.1}

- name: flapping-links
  doc: The network splits in another way every second, so that repairs are interrupted and overlap new writes.
  exposes: *everything
  shape: cluster
  optional: true
  steps:
    - inject partition
    - sleep 400ms
    - heal
    - inject pause:one or none
    - sleep 200ms
  repeat: 6
  load: {rate: 60, keys: 8, deletes: 0.15}

- name: rare-sites
  doc: Nodes crash at the file operations that they perform least often, including those of the elections that follow.
  exposes: [no-lost-write, recovers]
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject kill:rare or power:rare
    - await hit
  repeat: 4
  load: {rate: 80, keys: 20, reads: 0.1}

- name: crash-loops
  doc: Nodes crash again while they recover from a crash.
  exposes: *everything
  optional: true
  steps:
    - inject disk:slow:all:30ms or none
    - await 20-writes
    - briefly kill:loop:all
  repeat: 2
  load: {rate: 60, keys: 20, reads: 0.3, deletes: 0.1}

- name: lost-renames
  doc: Power fails just after files were created or replaced, as in a compaction.
  exposes: *everything
  worlds: [program, docker, local]
  optional: true
  steps:
    - briefly power:reorder:all
  repeat: 3
  load: {rate: 100, keys: 20, reads: 0.1}

- name: slow-messages
  doc: A few messages outlast a timeout, so a write stays in flight while many clients read its key.
  exposes: [linearizable]
  worlds: [sim]
  load: {keys: 1, clients: 96, reads: 0.95, tail-delay: 1s}
  needs: [tail-delay]

- &hot-key
  name: hot-key
  doc: The load on one key is so dense that reads overlap a write which has reached only some replicas.
  exposes: [linearizable]
  worlds: [program]
  load: {duration: 1s, rate: 4000, keys: 1, clients: 24, reads: 0.8}
  needs: [duration]

- <<: *hot-key
  worlds: [docker, local]
  optional: true
  load: {duration: 4s, rate: 600, keys: 1, clients: 24, reads: 0.8}

- name: missed-writes
  doc: Keys are written so rarely that no later write hides one that a replica has missed.
  exposes: [linearizable, no-lost-write, converges]
  optional: true
  load: {keys: 50, rate: 200, deletes: [0.1, 0], backlog: 16}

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

# A store that queries all replicas first exposes only the writes that are in flight when the partition begins. So the
# load is dense until then, and ends before it overwrites them.
- name: lost-only-copy
  doc: A node is lost while all nodes are isolated, with the only copy of some writes.
  exposes: [linearizable, no-lost-write]
  worlds: [sim]
  faults:
    - [replace:lost@31ms-155ms]
    - [partition:all@0s-62ms]
  load: {duration: 400ms, max-ops: 1800, rate: 30000, clients: 144, keys: 200, reads: 0.1, tail-delay: 0.6ms}

- name: lost-only-copy
  doc: A node is lost while all nodes are isolated, with the only copy of some writes.
  exposes: [linearizable, no-lost-write]
  worlds: [program, docker, local]
  optional: true
  faults:
    - [replace:lost@0.6s-3s]
    - [partition:all@0s-1.2s]
  load: {duration: 8s}

- name: lost-replies
  doc: Writes are applied, and their replies are lost. A client that retries them applies them twice.
  exposes: [linearizable]
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject link:reset:replies:majority:5% or partition:replies:one
    - sleep 500ms
  repeat: 2
  load: {rate: 200, keys: 2, clients: 12, reads: 0.5}

# A compaction may leave a node's data unprotected for a few milliseconds, and the other replicas would repair the loss.
# So one half misses the writes, the lead crashes in that window, and the other half is down when they return.
- &unsynced-replacement
  name: unsynced-replacement
  doc: A node loses power when it has replaced a file. It then has the only reachable copy of some writes.
  exposes: *everything
  worlds: [program, docker, local]
  optional: true
  sites: after-re* # rename or remove
  during: compaction
  steps:
    - &behind inject kill:part=right or power:part=right or none as behind
    - await 60-writes
    - inject power:prefix:part=lead:site=* as crash
    - await hit
    - &ahead inject kill:part=left or power:part=left or none
    - heal crash
    - heal behind
    - await read-back
  load: {rate: 30, burst: 12, keys: 100, reads: 0.1}

- <<: *unsynced-replacement
  name: interrupted-compaction
  doc: A node crashes when it has created, truncated, renamed or removed a file, and no other replica can repair it.
  sites: "*"
  steps:
    - *behind
    - await 230-writes # so that some of them are only in the previous snapshot
    - inject kill:part=lead:site=* or power:part=lead:site=* as crash
    - await hit
    - *ahead
    - heal crash
    - heal behind
    - await read-back

- &interrupted-recovery
  <<: *unsynced-replacement
  name: interrupted-recovery
  worlds: [program]
  doc: A node crashes again while it rewrites its files after a crash, and no other replica can repair it.
  sites: "*"
  during: recovery
  steps:
    - *behind
    - await 40-writes
    - inject kill:part=lead:site=after-send/*:again=* as crash
    - await hit
    - *ahead
    - heal crash
    - heal behind
    - await read-back
  load: {rate: 20, burst: 5, keys: 40, reads: 0.2}

- <<: *interrupted-recovery
  worlds: [docker, local] # which have only the sites of files
  steps:
    - *behind
    - await 40-writes
    - inject kill:part=lead:site=after-*:again=* as crash
    - await hit
    - *ahead
    - heal crash
    - heal behind
    - await read-back

- <<: *unsynced-replacement
  name: interrupted-failover
  doc: A former leader crashes while it learns of the election or catches up. The cluster then depends on it.
  shape: cluster
  sites: "*"
  during: failover
  steps:
    - inject partition:part=lead as away
    - briefly kill:part=lead or none # so that no connection delivers what it has missed
    - await 230-writes
    - inject kill:part=lead:site=* or power:prefix:part=lead:site=*
    - heal away
    - await hit
    - heal
    - await agreed
    - *behind
    - await 3-writes
    - *ahead
    - heal behind
    - await read-back
  load: {rate: 20, burst: 15, keys: 30, clients: 24, reads: 0.1, deletes: 0.15}

- name: overflowed-successor
  doc: A paused node loses the messages that exceed its backlog, and then has to take over.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  worlds: [sim]
  steps:
    - inject pause:part=left
    - await 40-writes
    - heal
    - inject pause:part=lead
    - await read-back
  repeat: 3
  load: {rate: 100, keys: 50, clients: 24, reads: 0.2, backlog: 16}

- name: failed-syncs
  doc: A sync fails, and clients then read what only the page cache has. Power fails before another write saves that page.
  exposes: [linearizable]
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject disk:eio:sync:all
    - await hit
    - sleep 100ms
    - heal
    - await read-back
    - briefly power:unsynced:all or power:all
    - await read-back
  repeat: 3
  load: {rate: 40, keys: 2, reads: 0.7}

- name: deposed-while-syncing
  doc: The leader is replaced while it waits for its disk, so its successor overwrites entries that are not yet stable.
  exposes: *everything
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject disk:slow:part=lead:900ms
    - sleep 100ms
    - inject partition:one:part=lead or pause:part=lead as away
    - await serving
    - heal away
    - sleep 1s
    - heal
    - briefly power:part=lead or none
    - await agreed
  repeat: 4
  load: {rate: 20, burst: 3, keys: 6, clients: 48, reads: 0.4}

- name: skewed-lease
  doc: The leader's clock jumps back as it is cut off, so a lease that rests on that clock outlasts the election.
  exposes: [linearizable]
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject partition:one:part=lead
    - inject clock:jump:-5s:part=lead
    - await 4-writes
  repeat: 2
  load: {rate: 60, keys: 3, clients: 96, reads: 0.6}

- name: contested-elections
  doc: All nodes restart on slow links, so that several are candidates at once, and votes arrive in later terms.
  exposes: *everything
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject link:delay:all:20ms:jitter=400ms
    - briefly kill:all or power:all or none
    - sleep 1s
    - briefly kill:one or none
    - sleep 2s
    - heal
    - await agreed
  repeat: 4
  load: {rate: 20, keys: 4, clients: 36, reads: 0.4}

- <<: *unsynced-replacement
  name: failed-compaction
  doc: A compaction cannot write one of its new files. All nodes then restart.
  sites: after-create/*
  steps:
    - await 20-writes
    - inject disk:full:all:files=* or disk:eio:write:all:files=*
    - await hit
    - sleep 100ms
    - heal
    - briefly kill:all or power:all
    - await read-back

- <<: *unsynced-replacement
  name: slow-compaction
  doc: A compaction is so slow that many writes arrive meanwhile. All nodes restart soon after its end.
  sites: after-create/*
  steps:
    - inject disk:hang:all:files=*
    - await hit
    - sleep 200ms
    - heal
    - sleep 150ms
    - briefly kill:all or power:all
    - await read-back

- name: hung-writes
  doc: Clients keep reading while every write waits for its disk. Power then fails.
  exposes: [linearizable]
  worlds: [program, docker, local]
  optional: true
  steps:
    - await 3-writes
    - inject disk:hang:all
    - await hit
    - sleep 200ms
    - inject power:all or kill:all
    - heal
    - await read-back
  repeat: 3
  load: {rate: 60, keys: 2, clients: 48, reads: 0.8}

# It is not optional, because no other clock fault reaches a server that reads the time only at its start.
- name: skewed-restart
  doc: A node restarts with a wrong clock, so whatever it derives from that clock may repeat or go back.
  exposes: *everything
  worlds: [program, docker, local]
  steps:
    - inject clock:jump:-5s:part=lead
    - briefly kill:part=lead or power:part=lead
    - sleep 1s
    - heal
    - await agreed
    - inject clock:jump:5s:part=left or none
    - briefly kill:part=left or none
    - sleep 1s
    - heal
    - briefly kill:part=left or none
    - await agreed
  load: {rate: 40, keys: 6, reads: 0.4}

- name: unacknowledged-leader
  doc: The leader's writes arrive, and the replies do not. Its successor has them, and gets the repeated requests too.
  exposes: [linearizable, no-lost-write]
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject partition:deaf:part=lead
    - await serving
    - heal
    - await 20-writes
  repeat: 6
  load: {rate: 60, keys: 3, clients: 48, reads: 0.6}

- name: failover-after-catch-up
  doc: The followers fall far behind in turn, and catch up. They then have to replace the leader.
  exposes: [progresses]
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - inject kill:part=left or power:part=left
    - await 230-writes
    - heal
    - await agreed
    - inject kill:part=right or power:part=right
    - await 230-writes
    - heal
    - await agreed
    - inject kill:part=lead or power:part=lead
    - await serving
    - sleep 5 timeouts
  full-length: true
  load: {rate: 20, burst: 15, keys: 20, reads: 0.2}

- name: divergent-majority
  doc: A former leader with many stranded writes, and a node with a few newer ones, have to serve without the third.
  exposes: [progresses]
  shape: cluster
  worlds: [program, docker, local]
  optional: true
  steps:
    - await 100-writes # which show the usual latency
    - inject kill:part=left-right or power:part=left-right as others
    - sleep 200ms
    - inject kill:part=lead or power:part=lead as lead
    - sleep 200ms
    - heal others
    - await elected
    - await serving
    - inject kill:part=left or power:part=left
    - briefly kill:part=right or power:part=right
    - heal lead
    - await serving
    - sleep 5 timeouts
  repeat: 2
  full-length: true
  load: {rate: 12, burst: 20, keys: 20, clients: 48, reads: 0.2}
