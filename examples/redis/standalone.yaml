# One Redis server with an append-only file. See README.md.
driver: redis
roles:
  redis:
    image: {programs: [redis-server]} # with a registry: image: redis:7
    data: /data
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync {{fsync}}

source: https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
settings:
  everysec:
    vars: {fsync: everysec}
    says: an append-only file keeps acknowledged writes
  always:
    vars: {fsync: always}
    says: a write is on disk before it is acknowledged
