package history

import (
	"encoding/json"
	"strings"
)

// The prefixes of the evidence that stores a fault's links in a file; see format.go.
const (
	cutsInFile    = "cuts "
	impairsInFile = "impairs "
)

func linksAsProof(prefix string, links any, at int64) Proof {
	data, _ := json.Marshal(links) // of numbers: there is no error
	return Proof{At: at, Evidence: prefix + string(data)}
}

// decodeLinks sets the fault's links from an effect event that stores them. It returns false for an observed effect.
func (f *Fault) decodeLinks(effect Proof) bool {
	if effect.OK || effect.At != f.Start {
		return false
	}
	if cut, ok := linksIn[Partition](cutsInFile, effect.Evidence); ok {
		f.Partition = &cut
		return true
	}
	if links, ok := linksIn[[]Link](impairsInFile, effect.Evidence); ok {
		f.Impaired = links
		return true
	}
	return false
}

func linksIn[T any](prefix, evidence string) (links T, ok bool) {
	data, ok := strings.CutPrefix(evidence, prefix)
	if !ok {
		return links, false
	}
	err := json.Unmarshal([]byte(data), &links)
	return links, err == nil
}
