package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/nemesis"
)

// A focus is faults and a load that together bring one sort of bug to light. A swarm that draws
// each for itself meets such a combination once in some hundred runs. They were found by asking why
// planted bugs (internal/planted) had stayed hidden.
type focus struct {
	// faults has a row for each entry of the list, of which one is drawn; "" is none.
	faults [][]string
	// load narrows dimensions to some of their values; nil leaves one as the base has it.
	load map[string][]string
}

// throughout stands for the times of an episode that lasts as long as the fault phase.
const throughout = "@throughout"

const (
	// slowSyncs keep writes from being durable for longer than messages take. Those that wait for
	// them are also sent again, and answered twice.
	slowSyncs = "disk:slow:all:15ms" + throughout
	// lossyLinks let replicas differ at any moment.
	lossyLinks = "link:loss:all:60%" + throughout
)

// coldKeys are read again long after they were written. Where few keys are in use, the next write
// soon covers one that was lost.
var coldKeys = map[string][]string{"keys": {"100"}, "skew": {"0"}, "reads": {"0.75", "0.9"}, "rate": nil}

var foci = []focus{
	{ // What is told before it is durable.
		[][]string{{"power:all:5ms@500ms", "power:unsynced:all:5ms@500ms", "power:unsynced:majority:5ms@500ms"}, {slowSyncs}, {"", "", lossyLinks}},
		map[string][]string{"keys": {"1", "4", "16"}, "clients": {"12", "24"}, "rate": nil},
	},
	{ // Records that stay behind when the members change.
		[][]string{{"replace", "replace", "leave", "join"}, {"partition:one@500ms", "partition@500ms", lossyLinks}},
		coldKeys,
	},
	{ // Quorums that are none.
		[][]string{{"partition:halves@500ms", "partition:bridge@500ms", "partition:one@500ms"}, {slowSyncs}},
		map[string][]string{"nodes": {"3", "5", "5"}, "n": {"0"}, "keys": {"1", "4", "16"}},
	},
	{ // Answers that come twice, late or never.
		[][]string{{lossyLinks, "link:duplicate:all:50%:20ms:jitter=150ms" + throughout}, {"", slowSyncs, "kill:loop:majority@500ms"}},
		map[string][]string{"reads": {"0.75", "0.9"}, "rate": nil},
	},
	{ // Damage to the only copies that a quorum has.
		[][]string{{"disk:bitflip"}, {"partition:one@500ms"}},
		coldKeys,
	},
}

// narrow returns the dimensions as the focus varies them. Its values count only as far as the
// subject takes them.
func (f *focus) narrow(free []choice) (narrow []choice) {
	for _, c := range free {
		wanted, has := f.load[c.flag]
		if has && wanted == nil {
			continue
		}
		if own := slices.DeleteFunc(slices.Clone(wanted), func(v string) bool { return !slices.Contains(c.values, v) }); len(own) > 0 {
			c.values = own
		}
		narrow = append(narrow, c)
	}
	return narrow
}

// draw returns a nemesis list for a fault phase of that length, with faults of the pool only. The
// focus has to fit the pool.
func (f *focus) draw(rng *rand.Rand, p *pool, phase time.Duration) string {
	list := []nemesis.Spec{pick(rng, f.leading(p, phase))}
	for _, row := range f.faults[1:] {
		if entry, ok := p.offers(pick(rng, row), phase); ok {
			list = append(list, entry)
		}
	}
	return nemesis.List(list)
}

// leading returns the entries of the first row that the pool has. Without any the focus does not fit.
func (f *focus) leading(p *pool, phase time.Duration) (entries []nemesis.Spec) {
	for _, text := range f.faults[0] {
		if entry, ok := p.offers(text, phase); ok {
			entries = append(entries, entry)
		}
	}
	return entries
}

// offers returns an entry of a focus if the pool has its fault. What the user has named is taken as
// it was named.
func (p *pool) offers(text string, phase time.Duration) (entry nemesis.Spec, ok bool) {
	list, _ := nemesis.Parse(strings.Replace(text, throughout, "@0s-"+phase.String(), 1)) // a test has parsed them
	if len(list) == 0 {
		return entry, false
	}
	for _, f := range slices.Concat(p.groups...) {
		switch {
		case p.named && f.Told().Overlaps(list[0].Told()):
			return f, true
		case f.Overlaps(list[0]):
			return list[0], true
		}
	}
	return entry, false
}
