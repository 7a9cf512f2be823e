# One Redis server, tested through a client in Python:
#
#   assay run -f assay.yaml --nemesis kill
#   assay run -f assay.yaml --nemesis power   # needs FUSE
#
# To test another system, replace the role and adapt client.py, or write a client in any language.
# Reply "fail" only if a change cannot have taken effect, and never send a change twice.
name: redis-python
driver:
  exec:
    # Runs on this machine, in this directory, once for each client.
    command: [python3, client.py]
    # The requests that it implements beside hello, open, close, get and put.
    supports: [delete, cas, inspect]
    # secret-env: {PASSWORD: '{{env "PASSWORD"}}'}

roles:
  redis:
    # The server that is installed on this machine (on Debian: apt-get install redis-server).
    # To use a registry image instead, replace the next line with
    #   image: redis:7
    image: {programs: [redis-server]}
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync {{fsync}}
    ports: [6379] # the client receives the address of the first
    data: /data # survives restarts; a power fault discards what was not synced

workload: cas-register
promises: [linearizable, no-lost-write, recovers]
recover-within: 10s
# After a failed sync, Redis 7.0 appends to the same log, whose unwritten part no later sync saves. A power loss then
# leaves a gap in that log, and the server refuses to start. Remove this line to see that.
not-applicable: [disk:eio]

# Each setting overrides the keys above. The last is the default.
settings:
  everysec: {vars: {fsync: everysec}} # loses writes under power
  always: {vars: {fsync: always}}
