system: BuntDB
kind: bug
title: The database does not open if its last command is incomplete
link: https://github.com/tidwall/buntdb/issues/71
dir: bench/engines
file: buntdb.yaml
args: [--world, program, --nemesis, "power:torn@1x", --duration, 4s, --recover-within, 3s, --claims, recovers]
runs: 4
affected: v1.1.2
fixed: v1.3.2
claim: recovers
evidence:
  log: 'opening the database: unexpected EOF'
  report: 'lost: \d+ bytes? of "/data/kv.db"'
reason: >-
  The only fault tears the last write, which was not yet synced or acknowledged. Loading then reaches the end of the file within a command.
  The fix is in v1.2.1.
tags: [disk, held-out]
hunt:
  setting: synced
  claims: [recovers, no-crash]
  log: 'opening the database: (unexpected )?EOF'
