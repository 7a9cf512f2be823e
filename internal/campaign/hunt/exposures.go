package hunt

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A lead is an exposure in a run, which a targeted run repeats up to that moment. The zero value is none.
type lead struct {
	parent   *observation
	exposure *harness.Exposure
}

// targets collects the exposures of a block's runs, at which later runs inject faults.
type targets struct {
	trails   []*trail
	followed int
}

// A trail is a stack of the leads to the exposures of one name.
type trail struct {
	name     string
	leads    []lead
	followed int
}

const (
	// targetedOfRun is the number of leads that one run adds to a trail.
	targetedOfRun = 2
	// mostFollowed bounds the leads that a block follows, because some stores have exposures by design.
	mostFollowed = 100
)

func (all *targets) add(o *observation) {
	if o.failure != nil || o.from.exposure != nil { // a targeted run repeats its parent
		return
	}
	added := map[*trail]int{}
	for i := range o.exposures {
		x := &o.exposures[i]
		t := all.trail(x.Name)
		if added[t] < targetedOfRun && x.At >= 0 && len(x.Holders)+len(x.Unsynced) > 0 {
			t.leads = append(t.leads, lead{parent: o, exposure: x})
			added[t]++
		}
	}
}

func (all *targets) trail(name string) *trail {
	return *xslices.FindOrAppend(&all.trails, &trail{name: name}, func(t *trail) bool { return t.name == name })
}

// next returns the latest lead of the trail that was followed least, or the zero lead.
func (all *targets) next() lead {
	var least *trail
	for _, t := range all.trails {
		if len(t.leads) > 0 && (least == nil || t.followed < least.followed) {
			least = t
		}
	}
	if least == nil || all.followed == mostFollowed {
		return lead{}
	}
	all.followed++
	least.followed++
	last := len(least.leads) - 1
	from := least.leads[last]
	least.leads = least.leads[:last]
	return from
}
