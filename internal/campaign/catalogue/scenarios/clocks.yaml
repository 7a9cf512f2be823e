# Wrong clocks and timers.

- name: skew-during-outage
  situation: wrong clocks while a node is away
  doc: Clocks are wrong while a node is away, so the writes that it misses have misleading timestamps.
  exposes: everything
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

- name: skewed-lease
  situation: a wrong clock on an isolated leader
  doc: The leader's clock jumps back as it is cut off, so a lease that rests on that clock outlasts the election.
  exposes: [linearizable]
  shape: coordinated
  worlds: [program, real-time]
  optional: true
  steps:
    - inject partition:one:part=lead
    - inject clock:jump:-5s:part=lead
    - await 4-writes
  repeat: 2
  load: {rate: 60, keys: 3, clients: 96, reads: 0.6}

# It is not optional, because no other clock fault reaches a server that reads the time only at its start.
- name: skewed-restart
  situation: a restart with a wrong clock
  doc: A node restarts with a wrong clock, so whatever it derives from that clock may repeat or go back.
  exposes: everything
  worlds: [program, real-time]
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

- name: slow-timers
  situation: slow timers on the leader
  doc: The leader's timers run slowly while packets are lost.
  worlds: [program]
  faults:
    - [clock:timer-drift:-95%:leader@2s, clock:timer-drift:-50%:leader@2s]
    - [link:loss:15%:all@throughout]
  optional: true

- name: skewed-clocks
  situation: clock jumps during a failover
  doc: Clocks jump while the leader is replaced.
  worlds: [real-time]
  faults:
    - [clock:jump@3x]
    - [partition:one:leader@1x, pause:leader@1x]
  optional: true

- name: service-under-skew
  situation: requests to nodes whose clocks are far apart
  doc: One clock jumps ahead and returns, so every node has seen stamps from the future, and must still serve.
  exposes: [available]
  optional: true
  steps:
    - inject clock:jump:30s:one
    - sleep 1s
    - heal
    - inject clock:jump:-30s:one
    - sleep 1s
