# Redis with Sentinel: a primary, two replicas and three sentinels. See README.md.
name: redis-sentinel
driver:
  redis: {topology: sentinel}

roles:
  redis:
    count: 3
    image: {programs: [redis-server, cp]} # with a registry: image: redis:7
    data: /data
    # A failover rewrites the configuration, so it belongs in the data directory.
    init: cp /etc/redis.conf /data/redis.conf
    command: redis-server /data/redis.conf
    sequential: true
    files:
      /etc/redis.conf: |
        dir /data
        protected-mode no
        appendonly yes
        appendfsync always
        repl-diskless-sync-delay 0
        replica-serve-stale-data no
        {{if index}}replicaof {{ip "redis0"}} 6379{{end}}
  sentinel:
    count: 3
    clients: false
    after: [redis]
    image: {programs: [redis-server, cp]} # with a registry: image: redis:7
    ports: [26379]
    data: /data
    init: cp /etc/sentinel.conf /data/sentinel.conf
    command: redis-server /data/sentinel.conf --sentinel
    files:
      /etc/sentinel.conf: |
        sentinel monitor mymaster {{ip "redis0"}} 6379 2
        sentinel down-after-milliseconds mymaster 1000
        sentinel failover-timeout mymaster 3000

actions:
  failover:
    doc: a sentinel promotes a replica
    target: sentinel
    do:
      - {query: SENTINEL FAILOVER mymaster, wait: true}
      - {query: SENTINEL MASTER mymaster, expect: 'flags\nmaster\n', wait: true}

workload: set
says: with appendfsync always, an acknowledged write is safe
# Redis itself does not promise no-lost-write across a failover. It is listed to show the loss.
promises: [no-lost-write, recovers]
