# This store never takes a snapshot.
name: kv
driver: http
roles:
  node: {go: ./server, count: 1, ports: [8080]}
promises: [recovers]
log-expect: [serving, took a snapshot]
