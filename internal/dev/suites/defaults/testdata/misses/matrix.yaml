# A read counts an unreachable replica as an answer, so kills cause stale reads even with R = N.
name: matrix
quorums: {r: 3, w: 1}
roles:
  node:
    count: 3
    go: ./quorum
    command: --peers {{each "node" "," "{ip}:8080"}} --r {{r}} --w {{w}}
    ports: [8080]
    data: /data
driver:
  http: {ready: /healthz}
promises: [no-stale-read]
