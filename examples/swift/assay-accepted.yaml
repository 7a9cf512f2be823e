# Known bugs of Swift 2.30, which Go tests and nightly runs report without failing. Remove an entry to see its bug fail.
- subject: swift
  claims: [converges]
  symptom: diverged-replicas
  needs: [power]
  reason: >-
    Swift syncs a new object, but not the entry in hashes.invalid that marks its directory as changed.
    If power fails and only the object survives, the replicators compare outdated hashes, and copy nothing.
