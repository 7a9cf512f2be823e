system: etcd
kind: not-reproduced
title: A paused leader that has been replaced answers a linearizable read with a stale value.
link: https://github.com/etcd-io/etcd/issues/20418
obstacle: >-
  Twenty runs of 3.5.7 held: eight with repeated pauses of the leader and link:hold, and twelve with such pauses and delayed links.
  That is a small search. By our reading of the fix, the resumed leader must process a new read, a repeated ReadIndex request and an old acknowledgement
  in that order, before any message of the new term. No fault selects the order in which a resumed node reads its connections.
