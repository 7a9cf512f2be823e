# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: Redis
title: A primary without persistence restarts empty before the sentinels notice, and its replicas copy that
link: https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/replication.md
command: |-
  go run ./cmd/assay run -f examples/redis/assay.yaml --world local --with appendonly=no --nemesis kill:now:leader@1x --rate 100 --duration 6s --recover-within 10s --claims no-lost-write --release 7.0 --runs 3 --keep-going
claim: no-lost-write
evidence:
  - log: '1.649 n1 | 1:S 08 Jan 2027 21:37:22.660 * MASTER <-> REPLICA sync: Flushing old data'
  - report: 'Expected log pattern `\+switch-master`: not seen.'
reason: |-
  No failover occurs. After the restart a replica discards its data, which had the lost writes, for a full copy
  of the primary.
measured:
  world: local
  version: redis 7.0.15
  runs: 3
  broken: 3
  finds: 3
  per-run: 19 s elapsed
  first-find: 19 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
fix:
  command: |-
    go run ./cmd/assay run -f examples/redis/assay.yaml --world local --with appendonly=no --nemesis kill:now:leader@1x --rate 100 --duration 6s --recover-within 10s --claims no-lost-write --with appendonly=yes --release 7.0 --runs 3 --keep-going
  held: 3
