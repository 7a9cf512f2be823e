# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: etcd
title: A node accepts a request of more than 10 MiB, and then cannot read its own log at the next start.
link: https://github.com/etcd-io/etcd/issues/14025
command: |-
  go -C bench/etcd run . run --nodes 1 --nemesis kill:quick@1x --claims no-crash --duration 4s --clients 2 --rate 8 --recover-within 2s --start-timeout 5s --with value-size=10500000,max-request-bytes=16000000,quota-backend-bytes=400000000,heartbeat-interval=20,election-timeout=200 --release v3.5.4 --runs 4 --keep-going
claim: no-crash
evidence:
  - log: '0.717 n0 | {"level":"fatal","ts":"2026-01-01T00:00:00.825Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"wal: max entry size limit exceeded","stacktrace":"go.etcd.io/etcd/server/v3/etcdmain.startEtcdOrProxyV2\n\tgo.etcd.io/etcd/server/v3@v3.5.4/etcdmain/etcd.go:204\ngo.etcd.io/etcd/server/v3/etcdmain.Main\n\tgo.etcd.io/etcd/server/v3@v3.5.4/etcdmain/main.go:40\nmain.main\n\tgo…'
reason: |-
  A kill loses no written data, so the log is intact. The fatal error is the decoder's fixed limit of 10 MiB,
  which the write path does not enforce.
measured:
  world: program
  version: etcd 3.5.4
  runs: 4
  broken: 3
  finds: 3
  per-run: 2.8 s CPU
  first-find: 1.6 s CPU
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go -C bench/etcd run . run --nodes 1 --nemesis kill:quick@1x --claims no-crash --duration 4s --clients 2 --rate 8 --recover-within 2s --start-timeout 5s --with value-size=10500000,max-request-bytes=16000000,quota-backend-bytes=400000000,heartbeat-interval=20,election-timeout=200 --release v3.5.5 --runs 4 --keep-going
  held: 4
regression-case:
  command: |-
    go -C bench/etcd run . replay ../track-record/bugs/etcd-14025/no-crash-1-f5e47f.json
  operations: 1
  faults: 1
  shrunk: true
