# Three RabbitMQ brokers, tested through a client in Python:
#
#   assay run -f assay.yaml --nemesis partition:one@2s-20s --setting mirrored
#
# On Debian: apt-get install rabbitmq-server python3-pika
#
# Mirrored queues lose confirmed messages under that fault.
# Quorum queues lose nothing, but a hunt breaks them too: RabbitMQ 3.10 confirms the declaration of a queue before
# Mnesia's LATEST.LOG is synced. If all brokers crash within seconds, the queue is gone with its confirmed
# messages, and the logs show that it is created again in term 1. The same can happen to a queue that is declared
# just after a pause or a short partition, while the brokers' copies of Mnesia disagree.
#
# A quorum queue that is declared while brokers restart may never get a leader, which breaks recovers. The logs then
# have "ra: failed to start a server".
#
# The promises below and assay-accepted.yaml exclude these known bugs. Remove an exception or an entry to see its bug.
#
# After a partition, RabbitMQ 3.10 restarts a broker within its Erlang VM. That can hang, which breaks recovers:
# the start may wait in global:sync (https://github.com/rabbitmq/rabbitmq-server/issues/6034), and the stop may
# deadlock with a mirror that is starting. To restart the process instead, use
#
#   --nemesis partition:one:n0@2s-20s,kill:one:n0@18s-22s
name: rabbitmq
driver:
  exec:
    command: [/usr/bin/python3, client.py, "{{type}}"]
    native: [queue] # the client implements enqueue and dequeue

roles:
  rabbit:
    count: 3
    sequential: true # brokers that start together may form separate clusters
    # To use a registry image instead, replace the next line with
    #   image: rabbitmq:3.13
    image: {packages: [rabbitmq-server]}
    command: rabbitmq-server
    user: rabbitmq
    ports: [5672]
    data: /var/lib/rabbitmq/mnesia
    env:
      HOME: /tmp
      RABBITMQ_LOGS: "-"
      # One scheduler and no busy waiting, because the brokers share a machine.
      ERL_FLAGS: +S 1 +sbwt none +sbwtdcpu none +sbwtdio none -setcookie assay
      # Keep net_setuptime (default 7 s) below net_ticktime. Otherwise a connection that was begun during a partition
      # can time out as soon as it is established.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -kernel net_setuptime 2
    files:
      /etc/rabbitmq/enabled_plugins: "[]."
      /etc/rabbitmq/rabbitmq.conf: |
        loopback_users = none
        net_ticktime = 4
        cluster_partition_handling = {{partitions}}
        cluster_formation.peer_discovery_backend = classic_config
        cluster_formation.classic_config.nodes.1 = rabbit@rabbit0

rate: 30
duration: 40s
op-timeout: 3s # the first operation on a queue creates it

# Delivery is at least once: after a fault, a message may arrive twice or out of order.
promises:
  - no-phantom
  - {claim: no-lost-element, except: "kill:all,pause,power,disk"}
  - {claim: no-lost-write, except: "kill:all,pause,power,disk"}
  - {claim: recovers, except: "partition,link,kill,pause,power,disk"}
recover-within: 2m
# The patterns identify the known bugs in assay-accepted.yaml.
log-expect: [not_a_dets_file, inconsistent_database]

# Each setting overrides the keys above. The last is the default.
settings:
  mirrored: # both sides of a partition confirm messages, and one side's are then discarded
    vars: {type: classic, partitions: autoheal}
    setup:
      - run: [rabbitmqctl, set_policy, mirror, ".*", '{"ha-mode": "all", "ha-sync-mode": "automatic"}']
  quorum:
    vars: {type: quorum, partitions: pause_minority}
