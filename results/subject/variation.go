package subject

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Variation is a change to a setting, of its nodes or of its clients, that reaches code which the
// setting alone does not. A run names it in --with, and a hunt draws it.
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

// VariationNames are the names of the variations, in their order.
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
		return nil, fmt.Errorf("subject %s has no variations: leave out --with", s.Name)
	}
	names, err := textfmt.Names(list)
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, textfmt.Unknown("variation", name, known)
		}
	}
	return names, err
}
