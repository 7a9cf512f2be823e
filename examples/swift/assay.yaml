# OpenStack Swift. W is fixed at half of N, rounded up. A read asks one replica, or all with X-Newest.
# It needs Debian's packages python3-swift and memcached.
#
#   assay run -f assay.yaml --world local --nemesis power
#   assay matrix -f assay.yaml --world local --quorums 3/1/2,3/3/2 --nemesis partition
#
# The matrix breaks the last promise: X-Newest uses only the replicas that answer, so it can be stale.
name: swift
quorums: {n: 3, r: one, w: quorum}
driver:
  http:
    read: GET /v1/a/c/{key}
    write: PUT /v1/a/c/{key} {value}
    delete: DELETE /v1/a/c/{key}
    headers: {X-Newest: '{{if eq r n}}true{{else}}false{{end}}'}
    ready: /info
    local: GET /local/{key} # added by node.py
    status: {not-a-replica: [421]}
roles:
  node:
    count: 3
    scales: true
    image: {packages: [python3-swift, memcached]}
    command: python3 /node.py {{n}} {{ip}} {{each "node" "," "{ip}"}}
    files:
      /node.py: {from: node.py}
      /etc/swift/swift.conf: "[swift-hash]\nswift_hash_path_suffix = test\n"
    ports: [8080]
    data: /data
    not-data: [/etc/swift]
setup:
  - {http: PUT /v1/a/c, wait: true}
rate: 20
op-timeout: 3s
recover-within: 30s
promises:
  - converges
  # After disk errors on every node, Swift quarantines all copies of the container's database, and rejects writes.
  - {claim: recovers, except: disk}
  - {claim: no-lost-write, except: clock}
  - {claim: no-stale-read, except: clock, if: r + w > n}
