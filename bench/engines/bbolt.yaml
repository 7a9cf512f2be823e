name: bbolt
doc: a bbolt database behind an HTTP server
releases: a version of go.etcd.io/bbolt from v1.3.2 on
driver:
  http:
    cas: POST /kv/{key}?old={old} {value}
    create: POST /kv/{key}?old= {value}
vars: {page_size: 4096, initial_mmap_size: 0, freelist_type: array, no_freelist_sync: false}
options:
  page_size: {doc: bytes in a page, values: [1024, 16384]}
  initial_mmap_size: {doc: bytes that are mapped at the start, values: [16777216]}
  freelist_type: {doc: how free pages are kept in memory, values: [hashmap]}
  no_freelist_sync: {doc: whether the list of free pages is rebuilt at the start instead of stored, values: [true]}
roles:
  node:
    go: {package: ./bbolt, versions: 'go.etcd.io/bbolt@{{or release "v1.5.0"}}'}
    command: >-
      -page-size={{page_size}} -initial-mmap-size={{initial_mmap_size}}
      -freelist-type={{freelist_type}} -no-freelist-sync={{no_freelist_sync}}
    ports: [8080]
    data: /data
workload: cas-register
promises: [linearizable, no-lost-write, recovers]
log-never: 'http: panic serving' # net/http recovers, so the process does not crash
recover-within: 10s
settings:
  synced:
