package ingredient

import "slices"

// Profile is what a failure needs. It has occurred without any other ingredient.
type Profile struct {
	// Needs are the ingredients without which the failure did not recur.
	Needs []string `json:"needs,omitempty"`
	// Maybe are those whose effect is not known, as in real time or if the failure is rare.
	Maybe []string `json:"maybe,omitempty"`
}

// Has reports whether the failure may need all of some ingredients.
func (p Profile) Has(names ...string) bool {
	for _, name := range names {
		if !slices.Contains(p.Needs, name) && !slices.Contains(p.Maybe, name) {
			return false
		}
	}
	return true
}

// Agrees reports whether neither failure is known to need an ingredient that the other does without.
func (p Profile) Agrees(other Profile) bool { return p.Has(other.Needs...) && other.Has(p.Needs...) }

// Overlaps reports whether one kind of fault may have caused both failures. It stands in for an examination where none
// is affordable. Nearly every fault includes the network, so that is a common cause only if one failure has no other.
func (p Profile) Overlaps(other Profile) bool {
	own, others := p.faults(), other.faults()
	if len(own) == 0 || len(others) == 0 {
		return true
	}

	onlyNetwork := slices.Equal(own, []string{Network}) || slices.Equal(others, []string{Network})
	return slices.ContainsFunc(own, func(name string) bool {
		return slices.Contains(others, name) && (name != Network || onlyNetwork)
	})
}

// faults returns the ingredients that are not part of the load or the cluster.
func (p Profile) faults() []string {
	return slices.DeleteFunc(slices.Concat(p.Needs, p.Maybe), func(name string) bool { return name == Deletes || name == ExtraNodes })
}
