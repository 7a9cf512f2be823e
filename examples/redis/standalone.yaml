# One Redis server with an append-only file.
#
#   assay run -f standalone.yaml --setting everysec --nemesis power
driver: redis
roles:
  redis:
    image: {programs: [redis-server]} # or, from a registry: image: redis:7
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync {{fsync}}
    data: /data

recover-within: 10s
settings:
  everysec: {vars: {fsync: everysec}} # loses writes under power
  always: {vars: {fsync: always}}
