# Open bugs of NATS 2.15.3 that do not fail a nightly run. Each has a row in ../track-record/bugs.
- needs: [compression]
  claims: [converges, recovers, assertions]
  reason: nats-compressed-block, a replica cannot read its compressed block
# Unlike the entry above, this one applies before a triage has ruled out the runs' other ingredients.
- logged: error reading compression reader
  claims: [converges, recovers, assertions]
  reason: nats-compressed-block, a replica cannot read its compressed block
- logged: Expected first catchup entry
  claims: [converges]
  reason: nats-catchup-loop, a former leader never catches up
- needs: [cipher]
  message: "exited with status 1; # Can't start JetStream: corrupt state file"
  claims: [no-crash, recovers]
  reason: nats-encrypted-start, a server that was killed during its shutdown does not start again
