system: Pogreb
kind: found
title: >-
  Version 0.10.2 loses every write between the repair of a torn record and the next crash.
command: >-
  go run ./cmd/assay hunt -f bench/engines/pogreb.yaml --world program --scenarios crash-points
reason: >-
  `recoveryIterator.next` truncates the segment but keeps its old size in memory, so the next record follows a hole.
  The next recovery truncates the segment at that hole.
confirmation: >-
  a native program that opens the database with `BackgroundSyncInterval: -1`, puts one key and exits without closing.
  Run it twice, cut 3 bytes off the `.psg` file, and run it again. The third key is then missing in 3 of 3 trials, and
  present without the cut.
