package nemesis

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// retargeter is the [harness.Retargeter] of the built-in faults. It is not a method of theirs, because
// a custom fault that embeds one would then be replaced by the embedded fault.
type retargeter struct{}

// retargeterFor returns nil for an episode that keeps its nodes. An aim selects a running node anyway.
func retargeterFor(e harness.Episode, pinned bool) harness.Retargeter {
	if pinned || e.Aim != nil || isBoot(e) {
		return nil
	}
	return retargeter{}
}

// pinned reports whether an entry asks for particular nodes.
func (s Spec) pinned() bool {
	_, named := nodeTarget.In(s.draw())
	_, zone := zoneTarget.In(s.draw())
	return named || zone || s.Has(same)
}

// Avoid implements [harness.Retargeter]. A fault that has live targets keeps only those, so that no
// more nodes are faulty than planned.
func (retargeter) Avoid(f harness.Fault, stopped, live []int) (replacements []harness.Fault, needed bool) {
	if l, ok := f.(*Link); ok {
		return l.avoid(stopped, live)
	}
	left := allBut(f.Nodes(), stopped)
	k := definitionOf(f)
	switch {
	case k.Traits.Any(harness.Corrupts | forgetting): // damage to a further disk could destroy the last copy
		return nil, len(left) == 0
	case k.move == nil:
		return nil, false
	case len(left) > 0:
		return []harness.Fault{k.move(f, left)}, true
	}
	for _, n := range live {
		replacements = append(replacements, k.move(f, []int{n}))
	}
	return replacements, true
}

// mover returns a Kind.move that copies a fault and calls setTargets on the copy.
func mover[T any, F interface {
	*T
	harness.Fault
}](setTargets func(F, []int)) func(harness.Fault, []int) harness.Fault {
	return func(f harness.Fault, nodes []int) harness.Fault {
		moved := *f.(F)
		setTargets(&moved, nodes)
		return F(&moved)
	}
}

// avoid exchanges a stopped node with a live one, if every link has a stopped end.
func (l *Link) avoid(stopped, live []int) (replacements []harness.Fault, needed bool) {
	usable := func(k harness.Link) bool { return !slices.Contains(stopped, k.From) && !slices.Contains(stopped, k.To) }
	if slices.ContainsFunc(l.Links, usable) {
		return nil, false
	}
	for _, n := range live {
		exchange := func(end int) int {
			switch end {
			case n:
				return stopped[0]
			case stopped[0]:
				return n
			}
			return end
		}
		moved := &Link{Impairment: l.Impairment}
		for _, k := range l.Links {
			if k.From, k.To = exchange(k.From), exchange(k.To); usable(k) {
				moved.Links = append(moved.Links, k)
			}
		}
		if moved.Links != nil {
			replacements = append(replacements, moved)
		}
	}
	return replacements, true
}
