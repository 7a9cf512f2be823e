package matrix

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// commonFaults are the kinds of fault that any store meets in production.
var commonFaults = []string{"partition", "kill", "power", "pause", "clock", "link", "disk"}

// untested names the faults and the worlds that another command could test. The ledger has the gaps in what was
// requested.
func (c *Config) untested(rows []row, all ledger.Sum) (phrases []string) {
	faults := xslices.Filter(commonFaults, func(kind string) bool {
		return all.Healed[kind].Count == 0 && slices.ContainsFunc(rows, func(r row) bool { return c.couldAdd(r, kind) })
	})
	if len(faults) > 0 {
		phrases = append(phrases, textfmt.List(faults)+" faults (--nemesis)")
	}

	worlds := experiment.UsualWorlds(experiment.Worlds(c.Base.Subject), true)
	for _, world := range xslices.Without(worlds, c.Base.World) {
		phrases = append(phrases, fmt.Sprintf("runs %s (--world %s)", experiment.Where(world), world))
	}
	return phrases
}

// couldAdd reports whether a kind of fault applies to a row, and none of the mixes has it.
func (c *Config) couldAdd(r row, kind string) bool {
	requested := func(m Mix) bool { return slices.Contains(kindsOf(new(c.spec(r, m))), kind) }
	alone := r.spec
	alone.Nemesis = kind
	applies := !alone.Unfit() && experiment.CheckDefault(alone, nemesis.Spec{Kind: kind}) == nil
	return applies && !slices.ContainsFunc(c.Mixes, requested)
}
