name: buntdb
doc: a BuntDB database behind an HTTP server
releases: a version of github.com/tidwall/buntdb
driver:
  http:
    cas: POST /kv/{key}?old={old} {value}
    create: POST /kv/{key}?old= {value}
vars: {shrink_min_size: 33554432, shrink_percentage: 100}
options:
  shrink_min_size: {doc: bytes from which the file is rewritten, values: [1024, 16384]}
  shrink_percentage: {doc: growth after which the file is rewritten, values: [10]}
roles:
  node:
    go: {package: ./buntdb, versions: 'github.com/tidwall/buntdb@{{or release "v1.3.2"}}'}
    command: -shrink-min-size={{shrink_min_size}} -shrink-percentage={{shrink_percentage}}
    ports: [8080]
    data: /data
workload: cas-register
promises: [linearizable, no-lost-write, recovers]
log-never: 'http: panic serving' # net/http recovers, so the process does not crash
recover-within: 10s
settings:
  synced:
