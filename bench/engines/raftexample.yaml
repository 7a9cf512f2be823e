name: raftexample
doc: the example server of etcd's Raft library
driver:
  http:
    read: GET /{key}
    delete: none
roles:
  node:
    count: 3
    go: go.etcd.io/etcd/v3/contrib/raftexample@v3.6.5
    command: --id {{add index 1}} --cluster {{each "node" "," "http://{ip}:12379"}} --port 12380
    ports: [12380]
    workdir: /data
    data: /data
workload: register
promises: [recovers]
