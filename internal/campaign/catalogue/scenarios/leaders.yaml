# Failovers and elections.

- name: deposed-leader
  situation: reads from a leader that was replaced
  doc: The leader is cut off until the others serve, and its clients keep reading.
  exposes: everything
  shape: coordinated
  early: true
  steps:
    - inject partition:one:part=lead or pause:part=lead
    - await 4-writes
    - heal
    - await agreed
  repeat: 6
  load: {rate: 100, keys: 4, clients: 96, reads: 0.6}
  in:
    real-time: # Its few clients would all be waiting at a higher rate.
      load: {rate: 30, keys: 4, clients: 24, reads: 0.6}

- name: paused-leader
  situation: a leader that resumes after a long pause
  doc: The leader stops until the others serve. It resumes with an old lease, and with old replies in its buffers.
  exposes: everything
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
  situation: a former leader with unreplicated writes
  doc: The leader alone has many writes, and the others then accept a few. Each side meets the third node in turn.
  exposes: everything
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
  situation: a failover in which one node has the last writes
  doc: One half misses some writes, and returns as the others fail. Only one node can then hand those writes over.
  exposes: everything
  shape: coordinated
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

- name: rejoining-leader
  situation: the return of an isolated leader
  doc: A leader accepts writes that nobody else gets. It rejoins its successor, and is then restarted.
  exposes: everything
  shape: coordinated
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
  situation: a leader that sends but cannot receive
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
  situation: a lasting outage of the leader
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

- name: interrupted-election
  situation: a voter's restart during an election
  doc: A node votes for a new leader, and restarts before it has that leader's entries. The old leader then returns.
  exposes: everything
  shape: coordinated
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

- name: overflowed-successor
  situation: a failover to a node that has lost messages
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

- name: contested-elections
  situation: elections with several candidates
  doc: All nodes restart on slow links, so that several are candidates at once, and votes arrive in later terms.
  exposes: everything
  shape: coordinated
  worlds: [program, real-time]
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

- name: unacknowledged-leader
  situation: a failover after lost acknowledgements
  doc: The leader's writes arrive, and the replies do not. Its successor has them, and gets the repeated requests too.
  exposes: [linearizable, no-lost-write]
  shape: coordinated
  worlds: [program, real-time]
  optional: true
  steps:
    - inject partition:deaf:part=lead
    - await serving
    - heal
    - await 20-writes
  repeat: 6
  load: {rate: 60, keys: 3, clients: 48, reads: 0.6}

- name: failover-after-catch-up
  situation: a failover after followers have caught up
  doc: The followers fall far behind in turn, and catch up. They then have to replace the leader.
  exposes: [progresses]
  shape: cluster
  worlds: [program, real-time]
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
  situation: a majority whose logs have diverged
  doc: A former leader with many stranded writes, and a node with a few newer ones, have to serve without the third.
  exposes: [progresses]
  shape: cluster
  worlds: [program, real-time]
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

- name: stale-leader
  situation: a leader that outlasts its term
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
  early: true
  weight: 7

- name: isolated-leader
  situation: a leader's isolation during a burst of writes
  doc: The leader is cut off again and again, each time during a burst of writes.
  worlds: [program, real-time]
  faults:
    - [partition:one:leader@1s, partition:one:leader@0s-2.5s, partition:one:leader@1s, partition:one-way:leader@0s-2.5s]
    - [none, none, action@2s]
  load: {nodes: [3], duration: [5s], clients: [24, 60], rate: [16], burst: [10], reads: [0, 0.1], quiet-checks: [true]}
  repeat: 4
  failover: 1s
  weight: 8
  in:
    real-time:
      shape: cluster
      faults:
        - [partition:one:leader@2x, partition:one-way:leader@2x]
      load: {}
      repeat: 1
      failover: 0s
      weight: 3

- name: stopped-leader
  situation: the return of a crashed or paused leader
  doc: The leader crashes or freezes until another node takes over, and then returns.
  worlds: [real-time]
  shape: cluster
  faults:
    - [kill:leader@1x, power:leader@1x]
    - [pause:leader@1x]
  weight: 2

- name: lagging-replicas
  situation: a leader's crash while replication lags
  doc: The leader crashes while its messages are delayed.
  worlds: [real-time]
  shape: cluster
  faults:
    - [kill:leader@2x, power:leader@2x]
    - [link:delay:all:100ms@throughout]
  optional: true
  weight: 2
