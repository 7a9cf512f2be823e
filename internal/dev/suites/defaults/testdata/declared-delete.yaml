# The environment variable BUG selects a mistake; without it, every promise is true.
name: store
quorums: {n: 3, r: quorum, w: quorum}
driver:
  http:
    delete: DELETE /kv/{key}
    ready: /health
    local: GET /local/{key}
    status: {not-a-replica: [421]}
roles:
  node:
    count: 3
    scales: true
    go: ./store
    command: -id {{index}} -hosts {{each "node" "," "{ip}"}} -n {{n}} -r {{r}} -w {{w}} -bug {{env "BUG" "none"}}
    ports: [8080]
    data: /data
promises:
  - converges
  - recovers
  - {claim: no-lost-write, except: clock}
  - {claim: linearizable, except: clock, if: r + w > n}
recover-within: 10s
