# The environment variable BUG selects a mistake; without it, every promise is true.
name: store
doc: primary-backup replication with an in-sync set
driver:
  http:
    read: GET /kv/{key}
    write: PUT /kv/{key} {value}
    delete: DELETE /kv/{key}
    ready: /status
leader: {http: GET /status, id: id, field: primary}
vars: {checkpoint_every: 200, backlog: 100, max_batch: 32}
options:
  checkpoint_every: {doc: log entries between checkpoints, values: [20, 2000]}
  backlog: {doc: checkpointed entries kept for lagging replicas, values: [0, 1000]}
  max_batch: {doc: entries per sync and per message, values: [1, 256]}
roles:
  node:
    count: 3
    go: ./store
    command: >-
      -id {{index}} -hosts {{each "node" "," "{ip}"}} -bug {{env "BUG" "none"}}
      -checkpoint-every {{checkpoint_every}} -backlog {{backlog}} -max-batch {{max_batch}}
    ports: [8080]
    data: /data
actions:
  checkpoint:
    doc: save a node's data and compact its log
    do:
      - {http: POST /admin/checkpoint}
  switchover:
    doc: move the primary's role to an in-sync backup
    do:
      - {http: POST /admin/switchover, wait: true} # It fails while no backup is ready.
max-value-size: 131072
binary-values: true
# Leases need a steady monotonic clock, and durable data must stay intact.
not-applicable: [clock:timer-jump, clock:timer-drift, disk:bitflip, disk:zero, disk:lying, disk:truncate, disk:rollback]
promises: [linearizable, no-lost-write, recovers, no-crash]
recover-within: 15s
