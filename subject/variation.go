package subject

import "github.com/assay-chaos/assay/internal/base/xslices"

// Variation is an optional change to a setting that exercises further code in its nodes or
// clients. A run requests it with --with, and hunts draw it.
type Variation struct {
	Name string // one word
	Doc  string // one line of help
	// Rare makes hunts draw it less often, because it is costly or hides other bugs.
	Rare bool
}

// Hunts recognize these variations by name, and combine each with suitable faults.
const (
	Collect          = "collect"            // tombstones are collected soon
	NoAntiEntropy    = "no-anti-entropy"    // nothing repairs replicas in the background
	EagerAntiEntropy = "eager-anti-entropy" // something does all the time
)

// VariationNames returns the names of the variations, in order.
func (s *Subject) VariationNames() (names []string) {
	return xslices.Map(s.Variations, func(v Variation) string { return v.Name })
}
