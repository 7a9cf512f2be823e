system: Consul
kind: found
link: https://github.com/hashicorp/consul/issues/3489
title: >-
  Version 1.10.12 does not start again after a power loss early in its life.
reason: >-
  The file `node-id` is not synced.
