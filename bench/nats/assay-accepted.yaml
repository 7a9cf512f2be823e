# Open bugs of NATS 2.15.3 that do not fail a nightly run. Each has a row in ../track-record/bugs.
- needs: [compression]
  claims: [converges, recovers, assertions]
  reason: nats-compressed-block, a replica cannot read its compressed block
# This bug can also occur without padding, and then fails the run. Accepting that would hide every other
# divergence after a partition. Look for "Expected first catchup entry" in the log of the stale node.
- needs: [padding]
  claims: [converges]
  reason: nats-catchup-loop, a former leader never catches up
