# Known bugs of Galera 26.4, which Go tests and nightly runs report without failing. Remove an entry to see its bug fail.
# A node that has aborted stays down, so each crash also breaks recovers.
- subject: galera
  claims: [no-crash, recovers]
  logged: Reversing history
  reason: >-
    If two nodes crash while the third is paused, they may have applied a transaction that the third lacks.
    They abort when they rejoin it.
- subject: galera
  claims: [no-crash, recovers]
  logged: State transfer cannot be completed
  reason: A joining node aborts if its donor leaves the cluster during the state transfer, instead of asking another node.
