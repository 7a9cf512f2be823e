name: pogreb
doc: a Pogreb database behind an HTTP server
driver:
  http:
    cas: POST /kv/{key}?old={old} {value}
    create: POST /kv/{key}?old= {value}
roles:
  node: {count: 1, go: ./pogreb, ports: [8080], data: /data}
promises: [linearizable, no-lost-write, recovers]
