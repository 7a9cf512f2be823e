package nemesis

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Mutate returns a schedule in which one episode is removed, shortened, moved or repeated, within a
// fault phase of the given length. It returns the schedule unchanged if no mutation fits. The
// result shares its faults with the argument, so run only one of the two.
//
// Only the times and the number of episodes change. The set of kinds and variants, a [Limit] and
// all membership changes and upgrades are preserved, and faults that cannot be verified together never overlap.
func Mutate(rng *rand.Rand, schedule []harness.Episode, length time.Duration) []harness.Episode {
	for range redraws * len(schedule) {
		i := rng.IntN(len(schedule))
		if reconfigures(schedule[i]) || isUpgrade(schedule[i]) || isBoot(schedule[i]) {
			continue
		}
		m := mutation{rng, length, slices.Delete(slices.Clone(schedule), i, i+1)}
		ways := []func(harness.Episode) []harness.Episode{m.drop, m.shorten, m.move, m.move, m.repeat, m.repeat}
		if out := ways[rng.IntN(len(ways))](schedule[i]); out != nil {
			slices.SortStableFunc(out, func(a, b harness.Episode) int { return cmp.Compare(a.At, b.At) })
			return out
		}
	}
	return schedule
}

// mutation changes one episode. Its methods return the new schedule, or nil if they do not apply.
type mutation struct {
	rng    *rand.Rand
	length time.Duration
	others []harness.Episode
}

// briefest is the time that a mutated episode needs to take effect, and to heal before the next.
const briefest = 60 * time.Millisecond

func reconfigures(e harness.Episode) bool { return SpecOf(e.Fault).Reconfigures() }

func (m mutation) drop(e harness.Episode) []harness.Episode {
	sameEntry := func(o harness.Episode) bool { return SpecOf(o.Fault) == SpecOf(e.Fault) && o.Entry == e.Entry }
	if !slices.ContainsFunc(m.others, sameEntry) {
		return nil
	}
	return m.others
}

func (m mutation) shorten(e harness.Episode) []harness.Episode {
	if e.For /= 2; e.For < briefest {
		return nil
	}
	e.At += time.Duration(m.rng.IntN(2)) * e.For
	return append(m.others, e)
}

// move prefers the moments just after another fault has begun or ended, when nodes fail over or
// catch up.
func (m mutation) move(e harness.Episode) []harness.Episode {
	d := Draw{Rand: m.rng}
	e.At = d.Between(0, m.length)
	if len(m.others) > 0 && m.rng.IntN(3) > 0 {
		o := m.others[m.rng.IntN(len(m.others))]
		e.At = o.At + time.Duration(m.rng.IntN(2))*o.For + d.Between(0, 2*briefest)
	}
	hinders := func(o harness.Episode) bool {
		near := o.At < e.At+e.For+briefest && e.At < o.At+o.For+briefest
		return reconfigures(o) || o.Waits || near && !independent(e, o)
	}
	if e.Waits || e.At+e.For > m.length || slices.ContainsFunc(m.others, hinders) {
		return nil
	}
	return append(m.others, e)
}

// repeat duplicates an episode that stops nodes without damaging them. Repeated damage would change what is
// tested.
func (m mutation) repeat(e harness.Episode) []harness.Episode {
	if k, _ := kindNamed(e.Fault.Kind()); !k.Stops || k.Once || e.Aim != nil {
		return nil
	}
	stored, _ := Encode([]harness.Episode{e}) // if this fails, so does Decode
	twin, err := Decode(stored)
	if err != nil {
		return nil
	}
	m.others = append(m.others, e)
	return m.move(twin[0])
}

// independent reports whether two episodes can safely overlap.
func independent(a, b harness.Episode) bool {
	x, _ := kindNamed(a.Fault.Kind())
	y, _ := kindNamed(b.Fault.Kind())
	switch {
	case a.Aim != nil || b.Aim != nil || x.Name == y.Name:
		return false
	case x.On == Network || y.On == Network:
		return x.On != y.On
	}
	return !slices.ContainsFunc(harness.Reach(a.Fault), func(n int) bool {
		return slices.Contains(harness.Reach(b.Fault), n)
	})
}
