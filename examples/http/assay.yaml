# A key-value store with an HTTP API. As written, this tests assay's reference store:
#
#   assay run -f assay.yaml --world local --nemesis partition,kill
#
# Replace the requests and the role with those of your own store.
name: store
driver:
  http:
    # A request is METHOD /PATH [BODY]. A value is a number or a list such as [1,2];
    # in quotes, "{value}" is that as a JSON string.
    read: GET /v1/kv/{key} # 200 with the value, or 404
    write: PUT /v1/kv/{key} {value}
    delete: DELETE /v1/kv/{key} # or: none
    # value: node.value # the field with the value, if that is not the whole response

    # create expects an absent key. Without compare-and-set, omit these two and use the workload register.
    cas: 'POST /v1/cas/{key} {"expect": "{old}", "value": "{value}"}'
    create: 'POST /v1/cas/{key} {"absent": true, "value": "{value}"}'
    # swapped: succeeded # the field with the result, if the status is always 200

    # Reads a node's own copy, so that replicas can be compared. Optional.
    local: GET /v1/local/{key}
    ready: /healthz

    # The store's own data types, if it has any. "assay help requests" lists all keys.
    # set: {add: 'PUT /set/{key}/{value}', remove: 'DELETE /set/{key}/{value}', read: 'GET /set/{key}'}
    # counter: {add: 'POST /counter/{key} {value}', read: 'GET /counter/{key}'}
    # absent: no such key # the reply for an absent key, if that is not 404
    # session-header: Session # a token that each client sends back

    status:
      mismatch: [409] # cas found a different value; the default is 412
      # After a 202, a 429 or a 5xx, a change may take effect. List only codes that guarantee it does not.
      # unchanged: [503]
    # secret-headers: {Authorization: 'Bearer {{env "TOKEN"}}'}
    # leader: {request: /status, field: leader} # enables faults such as kill:leader

roles:
  node:
    count: 3 # the hosts node0, node1 and node2
    scales: true # with --nodes
    # A Go package or directory, which can also run in the simulator (--world program).
    # For any other server, replace the next line with one of
    #   image: example/store:1.0
    #   image: {programs: [./server]}
    #   image: {packages: [python3]} # for a script, with files: {/server.py: {from: server.py}}
    # and begin the command with the program, unless the image has an entry point.
    go: github.com/assay-chaos/assay/store/node/assay-node
    command: >-
      --id {{index}} --peers {{each "node" "," "{ip}:7800"}} --protocol caspaxos
      --listen-peer :7800 --listen-client :7801 --data /data
    ports: [7801] # clients use the first
    data: /data # survives restarts; a power fault discards what was not synced

workload: cas-register
promises: [linearizable, no-lost-write, recovers]
recover-within: 10s # how long the nodes may take to serve and agree again after the faults
