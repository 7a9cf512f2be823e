# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A node never starts again if a power loss cuts its last log record off at the end of the file.
link: https://github.com/etcd-io/etcd/pull/15068
command: |-
  go -C bench/etcd run . run --nodes 1 --nemesis power:torn:100ms@5x --claims no-crash --duration 6s --rate 40 --reads 0.1 --recover-within 3s --start-timeout 5s --with value-size=5000,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m --release v3.5.5 --runs 5 --keep-going
claim: no-crash
evidence:
  - log: '2.550 n0 | {"level":"fatal","ts":"2026-01-01T00:00:02.598Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"wal: max entry size limit exceeded, recBytes: 5048, fileSize(399360) - offset(397752) - padBytes(0) = entryLimit(1608)","stacktrace":"go.etcd.io/etcd/server/v3/etcdmain.startEtcdOrProxyV2\n\tgo.etcd.io/etcd/server/v3@v3.5.5/etcdmain/etcd.go:204\ngo.etcd.io/etcd/server/v3/et…'
reason: |-
  The record has the right length, that of a padded value, but extends beyond the end of the file. The size
  check that 3.5.5 added reports this as a fatal error, where other releases repair the log. A first repair
  removes the file's preallocated space, so a second torn write ends the file.
measured:
  world: program
  version: etcd 3.5.5
  runs: 9
  broken: 9
  finds: 9
  per-run: 1.8 s CPU
  first-find: 2.2 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --nodes 1 --nemesis power:torn:100ms@5x --claims no-crash --duration 6s --rate 40 --reads 0.1 --recover-within 3s --start-timeout 5s --with value-size=5000,heartbeat-interval=20,election-timeout=200,backend-batch-interval=1m --release v3.5.7 --runs 5 --keep-going
  held: 5
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-15068/no-crash-1-6533e9.json
  operations: 107
  faults: 3
  shrunk: true
