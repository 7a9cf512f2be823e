# Stores whose nodes accept writes alone, and resolve conflicts later.
# With conflicts, several nodes change a key at once, and nothing overwrites the result. With deletes, a set has removals.

- name: split-writes
  situation: conflicting writes on both sides of a partition
  doc: Many keys are written once from each side of a partition. A short one is repaired from logs, a long one from states.
  exposes: everything
  shape: multi-master
  steps:
    - await 30-writes
    - inject partition:one:part=left
    - await 25-writes
    - heal
    - await agreed
    - inject partition:one:part=right
    - await 300-writes
    - heal
    - await agreed
  load: {rate: 80, keys: 6, reads: 0.2, deletes: 0.2, write-once: 0.4, conflicts: true}

- &tied-clocks
  name: tied-clocks
  situation: conflicting writes after a clock has jumped ahead
  doc: One clock jumps ahead, so hybrid clocks count on from one time. Several nodes then write each key at once.
  exposes: [converges, replaces-seen]
  shape: multi-master
  seeds: 2
  steps:
    - await 5-writes
    - inject clock:jump:30s:part=lead
    - await 15-writes
    - heal
    - await 30-writes
    - inject partition:one:part=left or none
    - await 30-writes
    - heal
    - await agreed
  load: {rate: 40, keys: 4, reads: 0.3, deletes: 0.1, write-once: 0.5, conflicts: true}

- <<: *tied-clocks
  name: skewed-sides
  situation: a partition whose sides have different clocks
  doc: The sides of a partition write with clocks that are far apart, and then overwrite what the other side wrote.
  steps:
    - inject clock:jump:-30s:part=left
    - inject clock:jump:5s:part=right or none
    - await 20-writes
    - inject partition:one:part=left or none as split
    - await 40-writes
    - heal split
    - await 40-writes
    - heal
    - await agreed
  load: {rate: 60, keys: 4, reads: 0.4, deletes: 0.15, write-once: 0.3, conflicts: true}

- <<: *tied-clocks
  name: forgotten-clock
  situation: an isolated restart after a clock was ahead
  doc: A node writes with a clock that is ahead. It restarts with the right time, while no peer can remind it of the other.
  steps:
    - await 5-writes
    - inject clock:jump:30s:part=lead
    - await 25-writes
    - heal
    - inject partition:one:part=lead or none
    - briefly kill:part=lead or power:part=lead
    - await 60-writes
    - heal
    - await agreed
  load: {rate: 60, keys: 3, reads: 0.45, deletes: 0.05}

- name: moving-sessions
  situation: sessions that move to a node which lags
  doc: Clients carry their session tokens from node to node, while one node is behind the others.
  exposes: [linearizable]
  shape: session-tokens
  seeds: 2
  steps:
    - inject link:delay:part=left:100ms or none
    - await 40-writes
    - heal
    - inject partition:one:part=right or pause:part=right
    - await 40-writes
    - heal
    - await 20-writes
    - briefly power:part=lead or kill:part=lead or none
    - await 20-writes
  load: {rate: 80, keys: 3, deletes: 0.1, move-every: 2}
  needs: [move-every]
