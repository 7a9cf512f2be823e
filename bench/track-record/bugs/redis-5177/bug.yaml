system: Redis
kind: bug
title: After a power loss that leaves zeros at the end of the append-only file, the server refuses to start despite `aof-load-truncated`
link: https://github.com/redis/redis/issues/5177
dir: examples/redis
file: standalone.yaml
args: [--world, local, --setting, always, --nemesis, power:padded@1x, --duration, 5s, --start-timeout, 5s, --recover-within, 3s, --claims, recovers]
runs: 4
affected: "7.0"
claim: recovers
evidence:
  log: 'Bad file format reading the append only file'
  report: 'power #0 \(padded: n0\).* lost: .* of "[^"]*\.aof"'
reason: >-
  The only fault takes the data of an append that was never synced or acknowledged, and the file keeps its length. The server then exits
  with the message of the report, although `aof-load-truncated` is on by default. The report is about 4.0.9, and this is Debian 12's version.
  Later upstream releases have an option that cuts off such a tail, but Debian 12 has none of them.
tags: [disk]
