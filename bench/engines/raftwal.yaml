name: raftwal
doc: a key-value store on HashiCorp's raft library, with its log in raft-wal
releases: a version of github.com/hashicorp/raft-wal from v0.4.0 on
driver:
  http:
    cas: POST /kv/{key}?old={old} {value}
    create: POST /kv/{key}?old= {value}
    local: GET /local/{key}
    leader: {request: /leader}
    status: {unchanged: [503]}
vars: {segment_size: 67108864, snapshot_interval: 2m, snapshot_threshold: 8192, trailing_logs: 10240}
options:
  segment_size: {doc: bytes in one file of the log, values: [4096, 65536]}
  snapshot_interval: {doc: how often the snapshot threshold is checked, values: [100ms, 1s]}
  snapshot_threshold: {doc: entries between snapshots, values: [10, 100]}
  trailing_logs: {doc: entries that remain in the log after a snapshot, values: [2, 50]}
roles:
  node:
    count: 3
    scales: true
    go: {package: ./raftwal, versions: 'github.com/hashicorp/raft-wal@{{or release "v0.4.1"}}'}
    command: >-
      -raft={{ip}}:7000 -peers={{each "node" "," "{ip}:7000"}} -segment-size={{segment_size}}
      -snapshot-interval={{snapshot_interval}} -snapshot-threshold={{snapshot_threshold}}
      -trailing-logs={{trailing_logs}}
    ports: [8080]
    data: /data
actions:
  snapshot: {doc: take a snapshot and compact the log, do: {http: POST /snapshot}}
workload: cas-register
promises: [linearizable, no-lost-write, converges, recovers]
log-never: 'http: panic serving' # net/http recovers, so the process does not crash
survives: minority
recover-within: 30s # the leader's pause between attempts to reach a follower grows to 10 s
settings:
  linearizable:
