package replica

// This file ensures that a CASPaxos change is applied at most once.
//
// A change whose accept did not get a majority of answers may have taken effect, or may do so when another proposer
// finds it at a minority and completes it. Applying it twice would be wrong, because a client may have read and
// replaced it in between. Ballots do not reveal this, because the completing proposer uses its own ballot. Each version
// therefore keeps a stamp from the ballot that created it, and a lineage: the stamps of some predecessors, latest
// first. Stamps increase along the chain of versions, because a ballot exceeds everything that its promises report.
//
// A node has one proposal per key at a time, so a version of that proposal is the node's latest one in the chain, or is
// not in the chain. The lineage therefore needs only one stamp per node, however many changes intervene. Its invariant:
//
//	From the version back to the last stamp of its lineage, the latest version of every node is listed.
//
// A proposal that retries examines the current version and its lineage in order:
//
//   - If a stamp is its own, the change has taken effect and is not repeated.
//   - If one is below its first version, or is the base of its last attempt, the change is not in the
//     chain and is applied again. The earlier attempt may remain at a minority, but only one of the two
//     can be chosen.
//   - Otherwise the lineage was truncated, and the client receives an unknown outcome.
//
// Releases 1 to 4 list every predecessor and truncate the list. That preserves the invariant, and they search in the
// same way, so they can share a key with this code.

// truncatedLineage is the length to which those releases, and the view register, truncate a lineage.
const truncatedLineage = 8

// lineageAfter returns the lineage of a version with which a node replaces base. A key that was never written counts as
// the zero version.
func lineageAfter(key string, base *Record, writer NodeID) []Stamp {
	old := base.ballots().Before
	all := make([]Stamp, 0, 1+len(old))
	all = append(append(all, base.Stamp), old...)
	if !takesTurns(key) {
		return all[:min(len(all), truncatedLineage)]
	}
	var listed nodeSet
	listed.add(writer)
	kept, last := all[:0], len(all)-1
	for i, s := range all {
		if i == last || !listed.has(s.Node) {
			kept = append(kept, s)
			listed.add(s.Node)
		}
	}
	return kept
}

// own returns the version of the proposal that is in a record's chain. If it finds none, known reports whether there
// certainly is none.
func (x *proposal) own(rec *Record) (own *version, known bool) {
	if len(x.sent) == 0 {
		return nil, true
	}
	first, last := &x.sent[0], &x.sent[len(x.sent)-1]
	for _, s := range append([]Stamp{rec.Stamp}, rec.ballots().Before...) {
		for i := range x.sent {
			if x.sent[i].stamp == s {
				return &x.sent[i], true
			}
		}
		if s.Less(first.stamp) || s == last.base {
			return nil, true
		}
	}
	return nil, false
}
