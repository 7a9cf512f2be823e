# A record that follows a torn one is lost at the next restart.
name: torn
quorums: {r: 2, w: 2}
roles:
  node:
    count: 3
    go: ./torn-server
    command: --peers {{each "node" "," "{ip}:8080"}} --r {{r}} --w {{w}}
    ports: [8080]
    data: /data
driver:
  http: {ready: /healthz}
promises: [{claim: no-stale-read, except: clock}, {claim: no-lost-write, except: clock}, recovers]
