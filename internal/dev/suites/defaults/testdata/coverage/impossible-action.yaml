# No node is ever in the state that the action needs.
name: kv
driver: http
roles:
  node: {go: ./server, count: 1, ports: [8080]}
promises: [recovers]
states:
  full: {http: POST /snapshot, expect: full}
actions:
  snapshot: {target: full, do: {http: POST /snapshot}}
