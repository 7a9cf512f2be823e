# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: Redis
title: After a power loss that leaves zeros at the end of the append-only file, the server refuses to start despite `aof-load-truncated`
link: https://github.com/redis/redis/issues/5177
command: |-
  go run ./cmd/assay run -f examples/redis/standalone.yaml --world local --setting always --nemesis power:padded@1x --duration 5s --start-timeout 5s --recover-within 3s --claims recovers --release 7.0 --runs 4 --keep-going
claim: recovers
evidence:
  - log: '2.095275 n0 | 1:M 08 Jan 2027 21:33:56.184 # Bad file format reading the append only file appendonly.aof.1.incr.aof: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>'
  - report: 'preceded by power #0 (padded: n0), 0.673–2.078 s, on node 0; lost: 30 bytes of "/data/appendonlydir/appendonly.aof.1.incr.aof" on node 0'
reason: |-
  The only fault takes the data of an append that was never synced or acknowledged, and the file keeps its
  length. The server then exits with the message of the report, although `aof-load-truncated` is on by default.
  The report is about 4.0.9, and this is Debian 12's version. Later upstream releases have an option that cuts
  off such a tail, but Debian 12 has none of them.
measured:
  world: local
  version: redis 7.0.15
  runs: 8
  broken: 8
  finds: 8
  per-run: 12 s elapsed
  first-find: 12 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
