# Crashes and disk errors at the steps in which a server rewrites its files.

# A compaction may leave a node's data unprotected for a few milliseconds, and the other replicas would repair the loss.
# So one half misses the writes, the lead crashes in that window, and the other half is down when they return.
- &unsynced-replacement
  name: unsynced-replacement
  situation: a power loss after a file was replaced
  doc: A node loses power when it has replaced a file. It then has the only reachable copy of some writes.
  exposes: everything
  worlds: [program, real-time]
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
  situation: a crash during a compaction
  doc: A node crashes when it has created, truncated, renamed or removed a file, and no other replica can repair it.
  sites: "*"
  weight: 4 # A later round has a run for only one site in each turn.
  steps:
    - *behind
    - await 230-writes # so that some of them are only in the previous snapshot
    - inject kill:part=lead:site=* or power:part=lead:site=* as crash
    - await hit
    - *ahead
    - heal crash
    - heal behind
    - await read-back

- <<: *unsynced-replacement
  name: interrupted-recovery
  situation: a crash while a recovery rewrites files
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
  in:
    real-time: # It has only the sites of files.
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
  situation: a crash of a former leader as it catches up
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

- <<: *unsynced-replacement
  name: failed-compaction
  situation: a disk error during a compaction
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
  situation: writes during a slow compaction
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
