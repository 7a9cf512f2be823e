package sites

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness/internal/random"
)

// Rarity gives the chance that a pass triggers a trap with [harness.SiteTrap.Rare].
type Rarity struct {
	// first is the chance at a new site. A rare procedure, such as the installation of a snapshot, passes
	// an unknown number of new sites in a row. This chance therefore varies between traps, so that some
	// get far into the procedure.
	first float64
	// few is the number of passes up to which a site is new: about one for each node.
	few float64
	// From closing on all sites are about equally likely, and from closed on any pass triggers the trap.
	closing, closed int64
	armed           map[*Counter]float64 // passes since the trap was armed
}

// NewRarity returns the chances of a trap that is armed now, for a [Table] of so many nodes.
func NewRarity(r *rand.PCG, nodes int, now int64, patience time.Duration) *Rarity {
	end := now + int64(patience)
	return &Rarity{
		first: 1 / float64(int(2)<<random.UpTo(r, 3)), few: float64(nodes + 1),
		closing: end - int64(patience/8), closed: end - int64(patience/16), armed: map[*Counter]float64{},
	}
}

// Chance counts a pass. The third power keeps the sum over all passes of a frequent site small.
func (r *Rarity) Chance(s *Counter, now int64) float64 {
	r.armed[s]++
	switch {
	case now >= r.closed:
		return 1
	case now >= r.closing:
		return 1 / r.armed[s]
	}
	novelty := min(1, r.few/float64(s.passes))
	return r.first * novelty * novelty * novelty
}
