# A store with a gRPC API, here etcd. No client code is needed. The first run builds etcd, which takes a few minutes.
#
#   assay run -f assay.yaml --nemesis partition,kill
#   assay run -f assay.yaml --nemesis partition --setting serializable   # breaks linearizable
name: etcd
driver:
  grpc:
    protos: [etcd.proto] # omit this if the server offers reflection
    read: 'etcdserverpb.KV/Range {"key": "{key}", "serializable": {{serializable}}}'
    local: 'etcdserverpb.KV/Range {"key": "{key}", "serializable": true}'
    write: 'etcdserverpb.KV/Put {"key": "{key}", "value": "{value}"}'
    delete: 'etcdserverpb.KV/DeleteRange {"key": "{key}"}'
    cas: >-
      etcdserverpb.KV/Txn {"compare": [{"key": "{key}", "target": 2, "mod_revision": {context}}],
      "success": [{"put": {"key": "{key}", "value": "{value}"}}]}
    value: kvs.0.value
    siblings: none # kvs has at most one element
    context-field: kvs.0.mod_revision
    initial-context: "0"
    swapped: succeeded
    base64: true # keys and values have the type bytes
    # For a store's own sets, counters and session tokens, see "assay help requests".
vars: {serializable: false}
roles:
  etcd:
    count: 3
    scales: true
    go: go.etcd.io/etcd/server/v3@v3.7.3
    ports: [2379]
    data: /data
    env:
      ETCD_NAME: "{{name}}"
      ETCD_UNSUPPORTED_ARCH: wasm # for --world program
      ETCD_DATA_DIR: /data
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_ADVERTISE_CLIENT_URLS: http://{{ip}}:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://{{name}}:2380
      ETCD_INITIAL_CLUSTER: '{{each "etcd" "," "{name}=http://{name}:2380"}}'
workload: cas-register
survives: minority
settings:
  serializable: {vars: {serializable: true}}
  linearizable:
