package nemesis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Strike describes targeted faults that disable the few nodes of a [harness.Exposure]. A simulated
// run with the same seed is unchanged up to that moment.
//
// Source: Alvaro, Rosen, Hellerstein, Lineage-driven fault injection, SIGMOD 2015: faults are aimed
// at what supports a good outcome.
type Strike struct {
	harness.Exposure               // At is measured from the start of the fault phase
	For              time.Duration // how long the holders are unavailable
	// May reports whether faults of a kind and variant are allowed, on any nodes.
	May func(Spec) bool
	// Eager injects the faults without waiting for restarted nodes; see [harness.Episode].
	Eager bool
}

// atOnce is the downtime of nodes that only need to lose their volatile state.
const atOnce = 5 * time.Millisecond

// Into returns the schedule with the targeted faults added, and their specs. It removes later
// episodes that conflict with them, and returns nil if no allowed fault fits beside the active
// ones. The result shares its faults with the argument, so run only one of the two.
func (s Strike) Into(schedule []harness.Episode) (struck []harness.Episode, added []Spec) {
	if s.At < 0 || len(s.Holders)+len(s.Unsynced) == 0 {
		return nil, nil
	}
	struck = slices.Clone(schedule)
	// add appends the first of the faults that fits.
	add := func(length time.Duration, faults ...harness.Fault) bool {
		for _, f := range faults {
			e := harness.Episode{At: s.Begin(), For: length, Fault: f, Traits: traitsOf(f), Eager: s.Eager}
			stays := func(o harness.Episode) bool {
				return inTheWay(o, e) && (o.At <= e.At || reconfigures(o) || isUpgrade(o))
			}
			if len(f.Nodes()) > 0 && s.May(SpecOf(f)) && !slices.ContainsFunc(struck, stays) {
				struck = append(slices.DeleteFunc(struck, func(o harness.Episode) bool { return inTheWay(o, e) }), e)
				added = append(added, SpecOf(f))
				return true
			}
		}
		return false
	}
	if off := (Kill{Targets: s.Unsynced}); s.Unsynced != nil &&
		!add(atOnce, &Power{Kill: off, Loss: harness.LoseUnsynced}, &Power{Kill: off}) {
		return nil, nil
	}
	// Restarting the other nodes drops the messages in flight to them, and ends the requests that would
	// resend them. Without that restart, only a partition stops the holders' messages.
	holders := []harness.Fault{
		&Kill{Targets: s.Holders}, s.partition(len(schedule)), &Pause{Targets: s.Holders},
		&Power{Kill: Kill{Targets: s.Holders}},
	}
	if !add(atOnce, &Kill{Targets: s.Others}) {
		holders[0], holders[1] = holders[1], holders[0]
	}
	if add(s.For, holders...); added == nil {
		return nil, nil
	}
	slices.SortStableFunc(struck, func(a, b harness.Episode) int { return cmp.Compare(a.At, b.At) })
	return struck, added
}

// Begin returns when the faults are injected: just after the exposed event.
func (s Strike) Begin() time.Duration { return time.Duration(s.At) + 1 }

// partition isolates the holders. It has no links if no node or every node is a holder.
func (s Strike) partition(number int) *Partition {
	rest := slices.Concat(s.Unsynced, s.Others)
	p := &Partition{
		ID: fmt.Sprint("strike-", number), Shape: shapeIsolated, Among: sorted(slices.Concat(s.Holders, rest)),
	}
	p.split(s.Holders, rest)
	return p
}

// inTheWay reports whether either episode would prevent the verification of the other.
func inTheWay(old, e harness.Episode) bool {
	if old.At+old.For <= e.At || e.At+e.For+briefest <= old.At {
		return false
	}
	x, _ := kindNamed(old.Fault.Kind())
	y, _ := kindNamed(e.Fault.Kind())
	if part, ok := x.part(SpecOf(old.Fault).Variant); ok {
		x = part
	}
	if y.On == Network {
		return x.On == Network
	}
	meet := old.Aim != nil || slices.ContainsFunc(harness.Reach(old.Fault), func(n int) bool {
		return slices.Contains(e.Fault.Nodes(), n)
	})
	return meet && (x.On.shares(y.On) || reconfigures(old))
}
