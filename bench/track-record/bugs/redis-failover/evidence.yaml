# Generated from bug.yaml and result.json by go run ./bench/track-record --page. Do not edit.
# Run the commands from the repository's root.
system: Redis
title: A primary that is cut off keeps acknowledging writes, and discards them after the failover
link: https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/replication.md
command: |-
  go run ./cmd/assay run -f examples/redis/assay.yaml --world local --nemesis partition:leader@0s-7s --rate 100 --duration 12s --recover-within 20s --claims no-lost-write --release 7.0 --runs 3 --keep-going
claim: no-lost-write
evidence:
  - log: '4.141 n3 | 1:X 08 Jan 2027 21:35:39.117 # +switch-master mymaster 198.18.255.10 6379 198.18.255.12 6379'
  - log: '19.332 n0 | 1:S 08 Jan 2027 21:35:54.308 * MASTER <-> REPLICA sync: Flushing old data'
  - report: 'during partition #0 (isolated: n0 | n1 n2 n3 n4 n5; leader n0), 1.509–8.725 s; it hit the leader, so an election may have followed'
reason: |-
  The sentinels promote a replica while the old primary is isolated. It later becomes a replica, and replaces
  its data with the new primary's.
measured:
  world: local
  version: redis 7.0.15
  runs: 3
  broken: 3
  finds: 3
  per-run: 35 s elapsed
  first-find: 36 s elapsed
  commit: ae85cb36
  hardware: 2 cores of AMD EPYC, linux, go1.27.5
