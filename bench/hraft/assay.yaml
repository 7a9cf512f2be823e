# The store in the directory server, without Go code.
name: hraft
driver:
  http:
    local: GET /kv/{key}?local
    ready: /status
    status: {unchanged: [503]}
leader: {http: GET /status, field: Leader}
roles:
  node:
    count: 3
    go: ./server
    command: -id {{name}} -raft {{ip}}:7000 -bootstrap {{each "node" "," "{name}={ip}:7000"}}
    ports: [8080]
    data: /data
survives: minority
