package nemesis

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// failpoints is the resource of a [Delay]: the process keeps running, so other faults can act on it.
const failpoints Resource = "failpoints"

// adaptToSites changes the kind of an episode whose fault is aimed at sites. Such a fault stops its
// nodes for a moment at most.
func (p *planned) adaptToSites(s Spec) {
	if p.armed = s.crashesAtSite(); p.armed {
		p.kind.Stops = false
	}
	if builtin(s.Kind) == pauseKind.Name && s.Variant == atFailpoints {
		p.kind.On, p.kind.Stops = failpoints, false
	}
}

// awaits reports whether p is a crash at a site that may be armed during the action q.
func (p *planned) awaits(q *planned) bool { return p.armed && q.kind.open && !q.restarts }

// windows divides the fault phase into the episodes of a crash at a site. They have no gaps, because
// the site may be passed at any time.
func (t Timing) windows(rng *rand.Rand, phase, scale time.Duration) (all []slot) {
	length := t.period(phase)
	if length == 0 {
		length = scale / max(1, min(time.Duration(2+rng.IntN(3)), scale/time.Second))
	}
	for i := range phase / length {
		all = append(all, slot{at: i * length, length: length})
	}
	return all
}

// atSite reports whether a fault is aimed at sites, and so has a different type than the others of its kind.
func atSite(f harness.Fault) bool {
	_, delays := f.(*Delay)
	return delays || isSiteCrash(f)
}

// newAtSite is New for such a fault.
func (k *Kind) newAtSite() harness.Fault {
	if builtin(k.Name) == pauseKind.Name {
		return &Delay{}
	}
	return &SiteCrash{}
}
