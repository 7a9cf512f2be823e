# Open bugs of NATS 2.15.3 that do not fail a nightly run. Each has a row in ../track-record/bugs.
- needs: [compression]
  claims: [converges, recovers, assertions]
  reason: nats-compressed-block, a replica cannot read its compressed block
- logged: Expected first catchup entry
  claims: [converges]
  reason: nats-catchup-loop, a former leader never catches up
