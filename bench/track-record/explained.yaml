# Where "assay explain --runs 1" shows the faulty function of each simulated disk bug, given the bug's regression
# case or the find of its command. docs/reference/benchmarks.md has the summary.
#
# The functions are model-labelled, and were written down before any output was seen. call-site is the position of
# the first distinct call site that shows the function, and frame is its place among that site's three frames.
# etcd-snapshot-rename counts only after a correction of the method. nats-7556 uses seed 2 of its recipe, because
# its regression case no longer fails. BenchmarkExplain in internal/dev/suites/planted measures nine further bugs.
buntdb-71: {function: DB.readLoad or DB.load, call-site: 2, frame: 1}
buntdb-b6a7490: {function: Tx.Commit, call-site: 1, frame: 1}
etcd-14370: {function: raftNode.start.func1, call-site: 2, frame: 3}
etcd-15068: {function: decoder.decodeRecord, call-site: 4, frame: 2}
etcd-16596: {function: bbolt's DB.init, call-site: 1, frame: 1}
etcd-22340: {function: Snapshotter.SaveDBFrom, call-site: 1, frame: 1}
etcd-snapshot-rename: {function: OpenSnapshotBackend, call-site: 1, frame: 1}
hraft-503: {function: Raft.heartbeat, missed: a stall has no steps}
hraft-614: {function: Raft.runCandidate, missed: a stall has no steps}
nats-7549: {function: msgBlock.rebuildStateLocked, missed: not shown}
nats-7556: {function: raft.setupLastSnapshot, call-site: 2, frame: 2}
nats-7564: {function: msgBlock.flushPendingMsgsLocked, call-site: 1, frame: 1}
nats-7567: {function: msgBlock.flushPendingMsgsLocked, call-site: 1, frame: 1}
raftwal-32: {function: Writer.Append, call-site: 1, frame: 2}
pogreb-stale-size: {function: recoveryIterator.next, call-site: 2, frame: 1}
raftexample-14093: {function: raftNode.replayWAL, call-site: 3, frame: 3}
raftexample-ignored-error: {function: raftNode.serveChannels, call-site: 1, frame: 3}
