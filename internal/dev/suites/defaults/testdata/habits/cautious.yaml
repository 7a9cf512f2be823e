# One node that refuses an empty lock file, and turns read-only after a disk error. The tests add the declarations.
name: cautious
driver:
  http: {ready: /health, delete: none}
roles:
  node:
    go: ./cautious
    command: -bug none
    ports: [8080]
    data: /data
promises: [linearizable, no-lost-write, recovers]
recover-within: 5s
