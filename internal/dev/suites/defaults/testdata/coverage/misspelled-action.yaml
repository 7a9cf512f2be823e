# The server does not have the route of the action.
name: kv
driver: http
roles:
  node: {go: ./server, count: 1, ports: [8080]}
promises: [recovers]
actions:
  snapshot: {do: {http: POST /snapshop}}
