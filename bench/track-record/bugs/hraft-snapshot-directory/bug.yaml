system: hashicorp/raft
kind: found
title: >-
  Version 1.8.0 cannot restart after a power loss that takes the files of its latest snapshot.
  POSIX allows that loss, but ext4 kept the files.
command: >-
  go -C bench/hraft run . run --nemesis power:reorder --with snapshot-threshold=10,snapshot-interval=100ms,trailing-logs=2 --rate 100 --runs 10
reason: >-
  `FileSnapshotSink.Close` syncs the snapshot's files and parent, but not its own directory. The log is then
  compacted. The project's issue 229 is only about syncing the files.
confirmation: >-
  a native build, in which `strace -fy -e fsync` shows the omission. After a compaction, removing `meta.json` gives
  `panic: log not found`, and removing `state.bin` gives `failed to load any existing snapshots`. POSIX allows both
  losses; ext4 kept the files.
