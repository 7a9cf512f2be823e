system: Badger
kind: found
link: https://github.com/dgraph-io/badger/issues/2207
title: >-
  Version 4.9.6 rejects an empty `.mem` file. A kill suffices.
reason: >-
  `MmapFile.Delete` truncates the file before removing it, and `openMemTables` treats an empty file as an error.
confirmation: >-
  Native: write, exit without closing, and reopen under `strace -f -P DIR/00001.mem -e inject=unlinkat:signal=KILL`.
  The next start fails with `Create a new file` (3 of 3), and the one after it succeeds.
