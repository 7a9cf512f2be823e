system: goleveldb
kind: found
link: https://github.com/syndtr/goleveldb/pull/351
title: >-
  Version 1.0.0 does not open after a power loss.
reason: >-
  `session.newManifest` syncs `CURRENT`, but not the manifest that it names.
confirmation: >-
  Native: reopen a database and cut the power. 4 of 4 fail with `manifest corrupted`, and 0 of 3 at the later commit
  126854af5e6d.
