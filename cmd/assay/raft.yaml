# A store with a leader. Replace the requests and the command with those of your server.
name: store
driver:
  # For the Redis protocol, use redis: {commands: basic}
  http:
    read: GET /kv/{key} # 200 with the value, or 404
    write: PUT /kv/{key} {value}
    delete: DELETE /kv/{key} # or none
    # value: "{key}" # the field with the value, if that is not the whole response
    # local: GET /kv/{key}?stale # reads a node's own copy, for the promise converges

    # How a follower refuses a request: a status code, or a regular expression.
    # A redirect to another node needs no such line.
    not-leader: not (the )?leader

# How a node names the leader, so that faults can target it.
leader: {http: GET /status, field: leader}

roles:
  node:
    count: 3 # the hosts node0, node1 and node2
    go: . # for a server in another language, use image
    # node0 starts alone, and the others once it leads. If each node takes a list of its peers
    # instead, remove this line, and pass {{each "others" "," "{name}:7000"}}.
    bootstrap: true
    command: >-
      --id {{name}} --http {{ip}}:8080 --raft {{ip}}:7000 --data /data
      {{if bootstrapping}}--bootstrap{{end}}
      {{if joining}}--join node0:8080{{end}}
    ports: [8080]
    data: /data

# These steps enable the faults join, leave and replace.
# membership:
#   list: GET /members
#   join: {http: 'PUT /members/{{target}} {{ip target}}:7000', on: member}
#   leave: {http: 'DELETE /members/{{target}}', on: member}

survives: minority
promises: [linearizable, no-lost-write, recovers]
