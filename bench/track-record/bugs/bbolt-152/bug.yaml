system: bbolt
kind: bug
title: With `NoFreelistSync`, rolling back a writable transaction panics
link: https://github.com/etcd-io/bbolt/issues/152
dir: bench/engines
file: bbolt.yaml
args: [--world, program, --nemesis, none, --with, no_freelist_sync=true, --duration, 2s, --claims, no-forbidden-log]
runs: 3
affected: v1.3.2
fixed: v1.3.3
claim: no-forbidden-log
evidence:
  log: ['panic serving .* index out of range', 'bbolt@v1.3.2/db.go:880\n.*\(\*Tx\)\.rollback.*\n.*bbolt@v1.3.2/tx.go:267']
reason: >-
  The panic has the file names and line numbers of the report. A compare-and-set that finds another value rolls back its transaction,
  which reloads a list of free pages that was never stored.
tags: [held-out]
hunt:
  setting: synced
  claims: [no-forbidden-log]
  log: 'panic serving .* index out of range \[18446744073709\d+\]'
