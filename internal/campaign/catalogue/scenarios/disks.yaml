# Disks that fail, hang or lose data.

- name: failed-writes
  situation: a restart after failed disk writes
  doc: The disks reject writes, and the nodes then restart without what they held only in memory.
  exposes: everything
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
  situation: disk errors on the leader
  doc: The leader's disk rejects a few writes, and the leader stays up if it can.
  exposes: everything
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

- name: failed-syncs
  situation: reads of data whose sync has failed
  doc: A sync fails, and clients then read what only the page cache has. Power fails before another write saves that page.
  exposes: [linearizable]
  worlds: [program, real-time]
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
  situation: a failover while the leader waits for its disk
  doc: The leader is replaced while it waits for its disk, so its successor overwrites entries that are not yet stable.
  exposes: everything
  shape: cluster
  worlds: [program, real-time]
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

- name: hung-writes
  situation: reads while every disk hangs
  doc: Clients keep reading while every write waits for its disk. Power then fails.
  exposes: [linearizable]
  worlds: [program, real-time]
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

- name: stalled-disk
  formerly: stalled-node
  situation: a lasting failure of the leader's disk
  doc: The leader's disk hangs or fails for good, and the others must serve.
  worlds: [program]
  faults:
    - [disk:hang:leader@1x, "disk:eio:leader:files={class}@1x", disk:hang:leader@1x, "disk:hang:leader:files={class}@1x", disk:eio:write:leader@1x]
  load: {nodes: [3, 3, 5], rate: [2]}
  frozen: true
  weight: 2

- name: failed-sync
  situation: a power loss after a failed sync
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
  situation: a long stall of the leader's disk
  doc: The leader's disk stops responding for several election timeouts.
  worlds: [program]
  faults:
    - [disk:hang:leader@1s-8s, "disk:hang:leader:files={class}@1s-8s"]
  failover: 5s
  optional: true

- name: damaged-checkpoint
  situation: damaged files after a clean restart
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

- name: damaged-files
  situation: damaged files on a minority
  doc: Once timers of a minute have run, one class of files is damaged on a minority, which then restarts.
  worlds: [program]
  faults:
    - ["disk:bitflip:count=1:minority:files={class}@54s-55s", "disk:bitflip:count=8:minority:files={class}@54s-55s"]
    - [kill:same@after=disk]
    - [kill:stop:all@44s-46s, kill:leader@46s-48s]
  load: {nodes: [3], duration: [112s], rate: [1], burst: [200], keys: [100]}
  survivable: true
  optional: true

- name: damaged-quorum
  situation: damage to the only copies in a quorum
  doc: Bits flip in the only copies that a quorum has.
  worlds: [sim]
  faults:
    - [disk:bitflip]
    - [partition:one@500ms]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9]}
  weight: 3

- name: writes-during-repair
  situation: writes during the repair of damaged records
  doc: Clients write to records that are being repaired.
  worlds: [sim]
  faults:
    - [disk:bitflip]
    - [link:loss:all:60%@throughout]
  load: {keys: [16], skew: [0], reads: [0], nodes: [3], clients: [24]}
  weight: 3

- name: failing-disks
  situation: a power loss after temporary disk errors
  doc: Disks fail and work again, and a power loss then drops what failed syncs left in the page cache.
  worlds: [sim]
  faults:
    - [disk:eio:sync:all@200ms-600ms, disk:eio:sync:majority@200ms-600ms, disk:eio:read:majority@200ms-600ms, disk:full:all@200ms-600ms]
    - [power:all@900ms-1s]
  load: {keys: [100], skew: [0], reads: [0.75, 0.9], nodes: [3]}
  weight: 3
