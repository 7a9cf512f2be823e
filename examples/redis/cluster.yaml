# Redis Cluster: three primaries with one replica each.
#
#   assay run -f cluster.yaml --nemesis partition:one:leader   # loses acknowledged writes
#
# The isolated primary accepts writes until cluster-node-timeout expires.
name: redis-cluster
driver:
  redis: {topology: cluster}
roles:
  redis:
    count: 6
    image: {programs: [redis-server, redis-cli]} # or, from a registry, redis:7
    command: >-
      redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
      --repl-diskless-sync-delay 0 --cluster-enabled yes --cluster-node-timeout 1000
    data: /data
setup:
  - run: redis-cli --cluster create {{each "redis" " " "{ip}:6379"}} --cluster-replicas 1 --cluster-yes

workload: set # no later write can hide a lost one
log-never: 'REDIS BUG REPORT START'
log-expect: 'Failover election won'
recover-within: 20s
promises: [recovers, converges]
# Checked although Redis does not promise it across a failover.
says: with appendfsync always, an acknowledged write is safe
claimed: no-lost-write
