name: followers
driver: {http: {value: "{key}", ready: /leader}}
roles:
  node:
    count: 3
    go: .
    bootstrap: true
    command: -id {{name}} -habit {{habit}} {{if joining}}-join{{end}}
    ports: [8080]
    data: /data
membership:
  list: GET /members/
  leave: {http: 'DELETE /members/{{target}}', on: member}
promises: [linearizable, recovers]
recover-within: 5s
settings:
  redirect: {vars: {habit: redirect}}
  refuse: {vars: {habit: refuse}, driver: {http: {not-leader: 503}}}
  undeclared: {vars: {habit: refuse}}
  elsewhere: {vars: {habit: elsewhere}}
  loop: {vars: {habit: loop-after-restart}}
  pool: {vars: {habit: pool}, membership: null}
  no-scheme: {vars: {habit: no-scheme}}
  other-path: {vars: {habit: other-path}}
  wrong-path: {vars: {habit: wrong-path}}
  redirect-queries: {vars: {habit: redirect-members}}
  redirect-requests:
    vars: {habit: redirect-members}
    membership: {list: {query: null, http: GET /members/}, leave: {http: 'DELETE /members/{{target}}', on: node1}}
  unlisted: {vars: {habit: outside}}
  outside:
    vars: {habit: outside}
    driver: {http: {not-leader: not the leader}}
    leader: {http: GET /leader, field: .}
    membership: null
  never-rejoin:
    vars: {habit: never-rejoin}
    driver: {http: {not-leader: not the leader}}
    leader: {http: GET /leader, field: .}
  other-port: {vars: {habit: other-port}}
  identifiers: {vars: {habit: redirect}, leader: &ids {http: GET /ids, id: id, field: leader}}
  misleading: {vars: {habit: misleading}, leader: *ids}
  stale-redirect: {vars: {habit: stale-redirect}, leader: *ids}
