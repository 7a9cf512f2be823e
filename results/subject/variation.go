package subject

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Variation is an optional change to a setting that exercises further code in its nodes or
// clients. A run requests it with --with, and hunts draw it.
type Variation struct {
	Name string // one word
	Doc  string // one line of help
}

// Hunts know these variations by name, and draw them together with the faults that they go well with.
const (
	Collect          = "collect"            // tombstones are collected soon
	NoAntiEntropy    = "no-anti-entropy"    // nothing repairs replicas in the background
	EagerAntiEntropy = "eager-anti-entropy" // something does all the time
)

// VariationNames returns the names of the variations, in order.
func (s *Subject) VariationNames() (names []string) {
	for _, v := range s.Variations {
		names = append(names, v.Name)
	}
	return names
}

// variations reads a list of them.
func (s *Subject) variations(list string) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	known := s.VariationNames()
	if known == nil {
		return nil, fmt.Errorf("subject %s has no variations: omit --with", s.Name)
	}
	names, err := textfmt.Names(list)
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, textfmt.Unknown("variation", name, known)
		}
	}
	return names, err
}
