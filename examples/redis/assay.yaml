# Redis with Sentinel: a primary, two replicas and three sentinels.
#
#   assay run -f assay.yaml --nemesis partition:leader   # loses acknowledged writes
#   assay run -f assay.yaml --nemesis kill:sentinel
#   assay run -f assay.yaml --nemesis action:failover
#
# An isolated primary still accepts writes, and discards them when it becomes a replica. A requested failover loses
# writes too, because clients stay with the old primary until a sentinel demotes it. So can kill:n0, because node 0
# restarts as a primary. The setting wait narrows the window but does not close it: a replica may acknowledge a
# write of the old primary and then be pointed at the new one.
# After the load, assay looks for missing writes for up to a minute. --recover-within 30s shortens that.
name: redis-sentinel
driver:
  redis:
    topology: sentinel # without the role sentinel: replicas, or standalone
    # reads: own # read from each client's own node, not from the primary
    # read: TABLE.GET users {key} # a server's own commands; see "assay help requests"
    # password: '{{env "REDIS_PASSWORD"}}'

# --release selects the server's version, and --with NAME=VALUE sets a variable that is an option.
releases: a version of Debian's redis-server, such as 7.0
vars: {appendonly: "yes", backlog: 1mb, down_after: "1000"}
options:
  appendonly: yes, or no for servers that do not log their writes
  backlog: {doc: the log from which a replica catches up without a full copy, values: 16kb}
  down_after: {doc: the milliseconds after which a sentinel suspects a node, values: [500, 3000]}

roles:
  redis:
    count: 3 # the hosts redis0, redis1 and redis2
    sequential: true # the primary starts first
    # The server that is installed on this machine (on Debian: apt-get install redis-server).
    # To use a registry image instead, replace the next line with
    #   image: &image redis:{{or release "7"}}
    image: &image {programs: [redis-server, cp], packages: [redis-server, redis-tools], version: "{{release}}"}
    data: /data # survives restarts; a power fault discards what was not synced
    # A failover rewrites the configuration, so the server gets a copy in its data directory.
    init: cp /etc/redis.conf /data/redis.conf
    command: redis-server /data/redis.conf
    files:
      /etc/redis.conf: |
        dir /data
        protected-mode no
        appendonly {{appendonly}}
        appendfsync always
        repl-backlog-size {{backlog}}
        repl-diskless-sync-delay 0
        replica-serve-stale-data no
        {{if index}}replicaof {{ip "redis0"}} 6379{{end}}
  sentinel:
    count: 3
    clients: false
    after: [redis]
    image: *image
    ports: [26379]
    data: /data
    init: cp /etc/sentinel.conf /data/sentinel.conf
    command: redis-server /data/sentinel.conf --sentinel
    files:
      # The timeouts are short, so that a fault of a few seconds causes a failover.
      /etc/sentinel.conf: |
        sentinel monitor mymaster {{ip "redis0"}} 6379 2
        sentinel down-after-milliseconds mymaster {{down_after}}
        sentinel failover-timeout mymaster 3000

actions:
  failover:
    doc: a sentinel promotes a replica
    target: sentinel
    do:
      # Repeat until the sentinel accepts, and then until the failover has ended.
      - {query: SENTINEL FAILOVER mymaster, wait: true}
      - {query: SENTINEL MASTER mymaster, expect: 'flags\nmaster\n', wait: true}

log-never: 'REDIS BUG REPORT START'
log-expect: ['\+switch-master', 'Partial resynchronization request .* accepted']

# After a failed sync, Redis 7.0 appends to the same log, whose unwritten part no later sync saves. A power loss then
# leaves a gap in that log, and the server refuses to start. Remove this line to see that.
not-applicable: [disk:eio]

promises: [recovers, converges]
# Checked although Redis does not promise it across a failover.
says: with appendfsync always, an acknowledged write is safe
claimed: no-lost-write

# Each setting overrides the keys above. The last is the default.
settings:
  wait: # a write is acknowledged only when a replica has it
    driver: {redis: {wait: {replicas: 1, timeout: 500ms}}}
  async:
