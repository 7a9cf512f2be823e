system: etcd
kind: bug
title: A node accepts a request of more than 10 MiB, and then cannot read its own log at the next start.
link: https://github.com/etcd-io/etcd/issues/14025
dir: bench/etcd
args: [--nodes, "1", --nemesis, "kill:quick@1x", --claims, no-crash, --duration, 4s, --clients, "2", --rate, "8", --recover-within, 2s, --start-timeout, 5s,
  --with, "value-size=10500000,max-request-bytes=16000000,quota-backend-bytes=400000000,heartbeat-interval=20,election-timeout=200"]
runs: 4
affected: v3.5.4
fixed: v3.5.5
claim: no-crash
evidence:
  log: '"level":"fatal".*"error":"wal: max entry size limit exceeded"'
reason: >-
  A kill loses no written data, so the log is intact. The fatal error is the decoder's fixed limit of 10 MiB, which the write path does not enforce.
hunt:
  setting: linearizable
  claims: [no-crash]
  log: 'wal: max entry size limit exceeded'
