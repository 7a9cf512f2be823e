# Weaviate, whose clients choose a consistency level for each request. The first run builds it, which takes minutes.
#
#   assay run -f assay.yaml --world local --nemesis partition --r ONE --w ONE --claims no-stale-read   # broken
#   assay run -f assay.yaml --world local --nemesis partition --r ONE --w ALL --claims no-stale-read   # held
#   assay matrix -f assay.yaml --world local --quorums 3/ONE/ONE,3/QUORUM/QUORUM,3/ONE/ALL --nemesis partition
name: weaviate
quorums:
  n: 3
  r: QUORUM
  w: QUORUM
  levels: {ONE: one, QUORUM: quorum, ALL: all}
driver:
  http:
    read: GET /v1/objects/Kv/{keyuuid}?consistency_level={{r_level}}
    write: >-
      POST /v1/batch/objects?consistency_level={{w_level}}
      {"objects": [{"class": "Kv", "id": "{keyuuid}", "properties": {"v": "{value}"}}]}
    delete: none
    value: properties.v
    error: 0.result.errors # a batch has the status 200 even if its object was not stored
    ready: /v1/.well-known/ready
roles:
  node:
    count: 3
    go: github.com/weaviate/weaviate/cmd/weaviate-server@v1.27.0
    command: --host 0.0.0.0 --port 8080 --scheme http
    ports: [8080]
    data: /data
    env:
      DISABLE_TELEMETRY: "true"
      GO_PROFILING_DISABLE: "true"
      AUTHENTICATION_ANONYMOUS_ACCESS_ENABLED: "true"
      DEFAULT_VECTORIZER_MODULE: none
      PERSISTENCE_DATA_PATH: /data
      CLUSTER_HOSTNAME: "{{name}}"
      CLUSTER_ADVERTISE_ADDR: "{{ip}}"
      CLUSTER_ADVERTISE_PORT: "7100"
      CLUSTER_GOSSIP_BIND_PORT: "7100"
      CLUSTER_DATA_BIND_PORT: "7101"
      CLUSTER_JOIN: '{{each "node" "," "{ip}:7100"}}'
      RAFT_JOIN: '{{each "node" "," "{name}"}}'
      RAFT_BOOTSTRAP_EXPECT: "3"
setup:
  - http: >-
      POST /v1/schema {"class": "Kv", "replicationConfig": {"factor": {{n}} },
      "shardingConfig": {"desiredCount": 1}, "properties": [{"name": "v", "dataType": ["text"]}]}
    wait: true
  - {http: GET /v1/schema/Kv/shards, expect: READY, on: all, wait: true}
rate: 50
op-timeout: 2s
promises:
  - recovers
  - {claim: no-stale-read, except: "clock,power", if: r + w > n}
