# The server acknowledges writes that its disk rejected, and serves only 1.5 s after each start. The test should fail.
# The server also never compacts, but it enlarges a file with Truncate. The test should list compactions as not tested.
name: slow-election
roles:
  node:
    go: ./server
    command: -ignore-errors -elect 1500ms -grow
    ports: [8080]
    data: /data
driver:
  http: {ready: /healthz}
promises: [linearizable, recovers]
