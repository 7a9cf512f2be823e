package ingredient

import (
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Profile is what a failure needs. It has occurred without any other ingredient.
type Profile struct {
	// Needs are the ingredients without which the failure did not recur.
	Needs []string `json:"needs,omitempty"`
	// Maybe are those whose effect is not known, as in real time or if the failure is rare.
	Maybe []string `json:"maybe,omitempty"`
}

// Has reports whether the failure may need all of some ingredients.
func (p Profile) Has(names ...string) bool {
	return xslices.Without(names, slices.Concat(p.Needs, p.Maybe)...) == nil
}

// Without returns the profile of a failure that has also occurred without an ingredient.
func (p Profile) Without(name string) Profile {
	return Profile{Needs: xslices.Without(p.Needs, name), Maybe: xslices.Without(p.Maybe, name)}
}

// Perhaps returns the profile with an ingredient among those whose effect is not known.
func (p Profile) Perhaps(name string) Profile {
	return Profile{Needs: xslices.Without(p.Needs, name), Maybe: xslices.AppendNew(p.Maybe, name)}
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
	return xslices.Without(slices.Concat(p.Needs, p.Maybe), Deletes, ExtraNodes)
}
