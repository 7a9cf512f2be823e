package harness

import "slices"

// mayClash reports whether two episodes could conflict for some choice of their targets.
func mayClash(a, b Episode) bool {
	return slices.ContainsFunc(a.Candidates(), func(f Fault) bool {
		return slices.ContainsFunc(b.Candidates(), func(g Fault) bool { return apart(f, g) })
	})
}

// apart reports whether two faults must not be active together: two membership changes, two procedures of one kind, or
// two faults that share a node. A link fault does not conflict with a node fault. A membership change is requested over
// the clients' links, so it conflicts with faults on those links.
func apart(a, b Fault) bool {
	_, changes := a.(Reconfiguration)
	_, changesToo := b.(Reconfiguration)
	_, procedure := a.(Procedure)
	switch {
	case procedure && a.Kind() == b.Kind():
		return true
	case changes && changesToo, changes && StrikesClients(b), changesToo && StrikesClients(a):
		return true
	case onLinks(a) != onLinks(b) && !changes && !changesToo:
		return false
	}
	return slices.ContainsFunc(Reach(a), func(n int) bool { return slices.Contains(Reach(b), n) })
}

func onLinks(f Fault) bool {
	switch f.(type) {
	case Partitioning, Impairing:
		return true
	}
	return false
}
