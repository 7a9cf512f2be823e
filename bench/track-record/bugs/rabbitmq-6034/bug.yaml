system: RabbitMQ
kind: found
link: https://github.com/rabbitmq/rabbitmq-server/issues/6034
title: >-
  Version 3.10.8 occasionally hangs after a partition.
reason: >-
  A broker that resumes after `pause_minority` waits in `global:sync`, and the messages that RabbitMQ sends to end that wait
  have no effect since Erlang/OTP 25.1. The log shows `Faking nodedown/nodeup`, and then
  `The global_name_server received an unexpected message`. The published report has that cause in a rolling update of 3.11.0.
command: >-
  go run ./cmd/assay run -f examples/rabbitmq/assay.yaml --world local --setting quorum --nemesis partition:one@2s-20s --runs 10
