package replica

// This file implements the sloppy quorum (DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP
// 2007, section 4.6): where replicas of a key, its homes, cannot be reached, the next nodes of its preference list take
// their place, so that a request succeeds while enough nodes of any kind answer.
//
//	preference list   1   2   3 │ 0   4        N = 3: the homes are 1, 2, 3
//	asked             ✓   ✗   ✓   ✓            2 is silent: 0 stands in for it
//
// A fallback answers like a replica. The records that it stores are strays, which it hands off to the homes when they
// are reachable again; see handoff.go.
//
// Homes and fallbacks count equally, so two quorums of a key need not intersect, even if R+W > N. For example, a write
// and a read on opposite sides of a partition each use the fallbacks on their own side.

// addFallbacks makes the next nodes of the key's preference list voters of a request, until N voters may be expected to
// answer or all nodes are asked, and returns the added nodes.
func (r *Replica) addFallbacks(x *request) (added nodeSet) {
	live := x.answered
	for left := x.voters.all() &^ x.refused; left != 0; {
		if n := left.pop(); !r.suspected(n) {
			live.add(n)
		}
	}
	for (live&x.voters.now).len() < x.rules.N || (live&x.voters.before).len() < x.rules.N {
		n, ok := r.placement.fallback(x.message.Key, x.voters.all())
		if !ok {
			break
		}
		r.mark(markFallbackAsked)
		x.voters.add(n)
		added.add(n)
		if !r.suspected(n) {
			live.add(n)
		}
	}
	return added
}

// askFallbacks sends the round's message to fallbacks, if the request needs
// some. It reports whether the request is still in progress: this node may be a
// fallback itself, and end the round.
func (r *Replica) askFallbacks(x *request) bool {
	if !x.sloppy() || x.replied && x.round == roundQuery {
		return true
	}
	m := x.message // x may be forgotten in the end
	added := r.addFallbacks(x)
	for left := added; left != 0; {
		if to := left.pop(); to != r.cfg.ID {
			r.send(to, &m)
		}
	}
	if added.has(r.cfg.ID) {
		r.dispatch(r.cfg.ID, &m)
	}
	return r.requests[m.ID] == x
}

// sloppy reports whether the request may use fallbacks. Internal jobs must reach the actual replicas, and only replicas
// create dots.
func (x *request) sloppy() bool { return x.rules.Sloppy && x.job == noJob && x.round != roundMint }

// suspected reports whether a node is not expected to answer.
func (r *Replica) suspected(n NodeID) bool { return r.silent.has(n) || !r.alive(n) }

// suspect marks the nodes that have not answered a request within Retry, so that later requests use fallbacks
// immediately. Any message from a node clears the mark. As in Dynamo (section 4.8.3), local failure detection is
// sufficient for this purpose.
func (r *Replica) suspect(x *request) {
	silent := x.voters.all() &^ (x.answered | x.refused)
	if x.round == roundMint {
		silent &= x.mint.asked
	}
	silent.remove(r.cfg.ID)
	r.silent |= silent
}
