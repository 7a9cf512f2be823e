# One Redis server, tested through a client in Python. See README.md.
name: redis-python
driver:
  exec:
    command: [python3, client.py]
    supports: [delete, cas, inspect]

roles:
  redis:
    image: {programs: [redis-server]} # with a registry: image: redis:7
    ports: [6379]
    data: /data
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync {{fsync}}

workload: cas-register
settings:
  everysec: {vars: {fsync: everysec}}
  always: {vars: {fsync: always}}
