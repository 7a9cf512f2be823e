# One cluster that grows old. Most of its keys are written once, and are read back at the end.
# Under a fault the steps sleep instead of counting writes, because a store may serve nothing then.

- &aged-cluster
  name: aged-cluster
  situation: outages of an old cluster with much data
  doc: One cluster lives through many flushes, long outages, disk errors and every action, and holds thousands of keys.
  exposes: everything
  worlds: [program, real-time]
  optional: true
  steps:
    - await 1200-writes
    - inject partition:one:part=left or kill:part=left or pause:part=left or none
    - sleep 3s
    - heal
    - await serving
    - for each action: [briefly action or none, sleep 1.5s]
    - inject disk:full:all:files=* or none
    - sleep 2.5s
    - heal
    - await serving
    - inject disk:eio:write:all:files=* or none
    - sleep 2.5s
    - heal
    - await serving
    - for each action: [briefly action or none, sleep 1.5s]
    # The nodes that have the last writes then restart, and only some of them are in the quorum that reads those back.
    - inject kill:part=right or partition:one:part=right or none as behind
    - sleep 3s
    - briefly kill:part=lead or power:part=lead or none
    - inject kill:part=left or power:part=left or none
    - heal behind
    - await read-back
    - heal
    - await serving
    - briefly kill:all or power:all
  load: {rate: 60, burst: 6, keys: 4000, reads: 0.05, deletes: 0.05}

- <<: *aged-cluster
  name: aged-without-redundancy
  situation: outages of an old cluster with small quorums
  doc: The same happens with the smallest quorums that the promises cover, so that no replica hides a loss.
  bare: true
