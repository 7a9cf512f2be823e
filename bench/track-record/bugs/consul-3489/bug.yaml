system: Consul
kind: found
link: https://github.com/hashicorp/consul/issues/3489
title: >-
  Version 1.10.12 does not start again after a power loss early in its life.
reason: >-
  The file `node-id` is not synced.
command: >-
  go run ./cmd/assay run -f bench/track-record/bugs/consul-3489/assay.yaml --nemesis power:files=node-id@boot --rate 20 --start-timeout 20s --recover-within 20s --runs 10
