package hunt

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/subject"
)

// A recipe is faults and a load that together bring one sort of bug to light. A swarm that draws
// each for itself meets such a combination once in some hundred runs. They were found by asking why
// planted bugs (internal/suites/planted) had stayed hidden.
type recipe struct {
	// faults has a row for each entry of the list, of which one is drawn; "" is none.
	faults [][]string
	// load has the values of some dimensions.
	load map[string][]string
	// needs are those of the dimensions without which it makes no sense.
	needs []string
	// again is how many times more often than others it is drawn.
	again int
	// stills says that it is for claims that need faults to stand still, and is left out unless they alone are hunted.
	stills bool
}

// asInBase are the dimensions that stay as the base has them unless a recipe has values for them: its
// faults are made for that length and that pace.
var asInBase = []string{"duration", "rate", "faster", "freeze"}

// throughout stands for the times of an episode that lasts as long as the fault phase.
const throughout = "@throughout"

const (
	// slowSyncs keep writes from being durable for longer than messages take. Those that wait for
	// them are also sent again, and answered twice.
	slowSyncs = "disk:slow:all:15ms" + throughout
	// lossyLinks let replicas differ at any moment.
	lossyLinks = "link:loss:all:60%" + throughout
	// heavyLoss lets many requests time out half-way.
	heavyLoss = "link:loss:all:70%" + throughout
	// someLoss still lets exchanges of several messages through.
	someLoss = "link:loss:all:30%" + throughout
	// lameNode misses most, and is still taken for alive.
	lameNode = "link:loss:one:90%" + throughout
	// echoes arrive when what they were about is long over.
	echoes = "link:duplicate:all:50%:20ms:jitter=150ms" + throughout
)

// cold returns a load in which keys are read again long after they were written. Where few keys are
// in use, the next write soon covers one that was lost.
func cold(load map[string][]string) map[string][]string {
	all := map[string][]string{"keys": {"100"}, "skew": {"0"}, "reads": {"0.75", "0.9"}}
	maps.Copy(all, load)
	return all
}

var unrepaired = []string{subject.NoAntiEntropy}

var recipes = []recipe{
	{ // What is told before it is durable.
		faults: [][]string{{"power:all:5ms@500ms", "power:unsynced:all:5ms@500ms", "power:unsynced:majority:5ms@500ms"}, {slowSyncs}, {"", "", lossyLinks}},
		load:   map[string][]string{"keys": {"1", "4", "16"}, "clients": {"12", "24"}},
	},
	{ // Quorums that are none.
		faults: [][]string{{"partition:halves@500ms", "partition:halves@500ms", "partition:bridge@500ms", "partition:one@500ms"}, {"", slowSyncs}},
		load:   map[string][]string{"nodes": {"3", "5", "5"}, "n": {"0"}, "keys": {"1", "4", "16"}, "tail-delay": {"0", "50ms", "50ms"}},
	},
	{ // Answers that come twice, late or never.
		faults: [][]string{{heavyLoss, heavyLoss, echoes}, {"", "", slowSyncs}},
		load:   map[string][]string{"nodes": {"3", "3", "5"}, "keys": {"2", "4"}, "clients": {"24"}, "reads": {"0.75"}},
	},
	{ // What stays stuck after requests were given up. The clients must not get on to another key.
		faults: [][]string{{heavyLoss}},
		load:   map[string][]string{"nodes": {"3"}, "keys": {"1"}, "clients": {"5"}, "reads": {"0.1"}, "tail-delay": {"0"}},
	},
	{ // Answers that outlive the process that asked.
		faults: [][]string{{"kill:loop:one@500ms"}, {"link:delay:all:1ms:jitter=60ms" + throughout}},
		load:   map[string][]string{"keys": {"4", "16"}, "clients": {"24"}},
	},
	{ // Records that stay behind when the members change.
		faults: [][]string{{"replace@500ms", "replace:live@500ms", "leave", "join"}, {"partition:one@500ms", "kill:one" + throughout}},
		load:   cold(map[string][]string{"nodes": {"3", "3", "3", "5"}, "n": {"3"}, "clients": {"24"}, "reads": {"0.75"}, "deletes": {"0", "0.2", "0.2"}, "with": unrepaired, "tail-delay": {"0", "50ms"}}),
	},
	{ // The same with more records than are moved at a time.
		faults: [][]string{{"replace:live@500ms"}, {"", "partition:halves@500ms"}},
		load:   cold(map[string][]string{"nodes": {"3"}, "n": {"3"}, "keys": {"1000"}, "reads": {"0"}, "with": unrepaired}),
		needs:  []string{"keys"},
	},
	{ // Requests that outlast a change of the members. Most wait, so it takes a crowd.
		faults: [][]string{{"replace:live@500ms"}, {lossyLinks, heavyLoss}},
		load:   cold(map[string][]string{"nodes": {"3"}, "n": {"3"}, "clients": {"100"}, "reads": {"0", "0.75"}, "with": unrepaired}),
		needs:  []string{"keys", "reads"},
	},
	{ // Nodes that come back after a change of the members.
		faults: [][]string{{"join"}, {"kill:minority@500ms"}, {slowSyncs}},
		load:   cold(map[string][]string{"nodes": {"4"}, "n": {"3"}, "clients": {"24"}, "keys": {"16"}, "with": unrepaired}),
	},
	{ // Deleted values that come back.
		faults: [][]string{{lameNode, echoes}},
		load:   cold(map[string][]string{"nodes": {"3"}, "reads": {"0.75"}, "deletes": {"0.2"}, "with": {subject.Collect + "," + subject.NoAntiEntropy, subject.Collect}}),
		needs:  []string{"deletes", "with"},
	},
	{ // Repairs that race with requests.
		faults: [][]string{{someLoss}},
		load:   map[string][]string{"nodes": {"3"}, "keys": {"16"}, "skew": {"0"}, "clients": {"24"}, "reads": {"0"}, "deletes": {"0"}, "with": {subject.EagerAntiEntropy}, "tail-delay": {"50ms"}},
		needs:  []string{"with"},
	},
	{ // Changes that build on others which never take effect. Even so few runs show anything.
		faults: [][]string{{someLoss}},
		load: map[string][]string{"nodes": {"7"}, "n": {"3"}, "keys": {"8"}, "clients": {"48"}, "skew": {"0"}, "reads": {"0.1"}, "deletes": {"0"},
			"speculate": {"true"}, "tail-delay": {"0"}},
		needs: []string{"speculate", "keys"},
		again: 3,
	},
	{ // Changes that build on others which have timed out.
		faults: [][]string{{heavyLoss}},
		load: map[string][]string{"nodes": {"3"}, "keys": {"4"}, "clients": {"24"}, "skew": {"0"}, "reads": {"0.75"}, "deletes": {"0"},
			"speculate": {"true"}, "tail-delay": {"0"}},
		needs: []string{"speculate"},
		again: 1,
	},
	{ // Nodes that lose every race for a key, beside faults that stand still.
		faults: [][]string{{"kill:one", "pause:one", "partition:one"}},
		load: map[string][]string{"nodes": {"7"}, "n": {"3"}, "keys": {"1"}, "clients": {"8"}, "reads": {"0.1"}, "move-every": {"0"},
			"rate": {"300"}, "tail-delay": {"0"}},
		stills: true,
	},
	{ // Damage to the only copies that a quorum has.
		faults: [][]string{{"disk:bitflip"}, {"partition:one@500ms"}},
		load:   cold(nil),
	},
	{ // Writes to records that are being mended.
		faults: [][]string{{"disk:bitflip"}, {lossyLinks}},
		load:   cold(map[string][]string{"nodes": {"3"}, "clients": {"24"}, "keys": {"16"}, "reads": {"0"}}),
	},
}

// A focus is a recipe, as far as the subject, the world and the user allow it.
type focus struct {
	faults [][]nemesis.Spec // the zero Spec is none
	load   []choice
}

// focusOn returns the focus of a recipe; false if it lacks its first row of faults, or what it needs.
func (w *swarm) focusOn(r *recipe) (f focus, ok bool) {
	for i, row := range r.faults {
		var entries []nemesis.Spec
		for _, text := range row {
			if entry, ok := w.faults.offers(text, w.base.During); ok || i > 0 {
				entries = append(entries, entry)
			}
		}
		f.faults = append(f.faults, entries)
	}
	lacks := len(r.needs)
	for _, c := range w.free {
		wanted, has := r.load[c.flag]
		if !has && slices.Contains(asInBase, c.flag) {
			continue
		}
		if own := w.possible(c.flag, wanted); len(own) > 0 {
			c.values = own
			if slices.Contains(r.needs, c.flag) {
				lacks--
			}
		}
		f.load = append(f.load, c)
	}
	return f, f.faults[0] != nil && lacks == 0 && (w.stills || !r.stills)
}

// draw returns a nemesis list.
func (f *focus) draw(rng *rand.Rand) string {
	var list []nemesis.Spec
	for _, row := range f.faults {
		if entry := pick(rng, row); entry != (nemesis.Spec{}) {
			list = append(list, entry)
		}
	}
	return nemesis.List(list)
}

// offers returns an entry of a recipe if the pool has its fault. What the user has named with a size,
// a strength or a time is taken as it was named.
func (p *pool) offers(text string, phase time.Duration) (entry nemesis.Spec, ok bool) {
	if text == "" {
		return entry, false
	}
	wanted := recipeEntry(text, phase)
	for _, f := range slices.Concat(p.groups...) {
		switch asNamed := p.named && !plain(f); {
		case asNamed && f.Told().Overlaps(wanted.Told()):
			return f, true
		case !asNamed && f.Overlaps(wanted):
			return wanted, true
		}
	}
	return entry, false
}

// recipeEntry parses one fault of a recipe. Recipes are constants, so an error is a bug.
func recipeEntry(text string, phase time.Duration) nemesis.Spec {
	text, whole := strings.CutSuffix(text, throughout)
	list, err := nemesis.Parse(text)
	if err != nil {
		panic(fmt.Sprintf("the recipe fault %s: %v", text, err))
	}
	if whole {
		list[0].When = nemesis.Timing{To: phase}
	}
	return list[0]
}
