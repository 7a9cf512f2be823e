# A Redis primary with two replicas, and no failover. Clients read from their own node.
#
#   assay run -f replicas.yaml --nemesis partition --claims linearizable
name: redis-replicas
driver:
  redis: {topology: replicas, reads: own}
roles:
  redis:
    count: 3
    scales: true
    image: {programs: [redis-server]} # or, from a registry: image: redis:7
    command: >-
      redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
      --repl-diskless-sync-delay 0 --replica-serve-stale-data no
      {{if index}}--replicaof {{ip "redis0"}} 6379{{end}}
    data: /data

promises:
  - {claim: recovers, except: [disk]}
  - {claim: converges, except: [disk]}
  - {claim: no-lost-write, except: [disk]}
