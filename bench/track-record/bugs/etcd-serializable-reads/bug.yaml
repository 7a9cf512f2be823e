system: etcd
kind: limit
title: A member that is cut off answers serializable reads with stale values.
link: https://etcd.io/docs/latest/learning/api_guarantees
dir: bench/etcd
args: [--setting, serializable, --nemesis, "partition:one:follower@0s-2s", --claims, linearizable, --duration, 4s, --rate, "40", --op-timeout, 200ms]
runs: 4
affected: v3.7.3
fixed-args: [--setting, linearizable]
claim: linearizable
evidence:
  report: 'Stale read'
reason: The same runs hold with linearizable reads.
