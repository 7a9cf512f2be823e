package gotest

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

// localCommand returns the command that runs the test in the local world without faults, with the load of a spec.
func (k *test) localCommand(s *experiment.Spec) []string {
	if k.opts.scenarioFile != "" { // Its scenarios need their faults.
		return nil
	}

	flags := *k.flags
	flags.world = experiment.Local
	if len(s.Script) > 0 {
		return slices.Concat(k.caseCommand(), flags.words(s.Seed, "1"))
	}

	flags.nemesis = "none"
	flags.rate = s.Rate
	flags.duration = s.Duration()
	words := slices.Concat(k.caseCommand(), flags.words(s.Seed, "1"))
	if k.hunts || !k.hasOrdinaryRequests(s) {
		// No flag selects such a load, so the test has to make all of its runs without faults.
		return slices.DeleteFunc(words, func(w string) bool { return strings.HasPrefix(w, "-assay.runs=") })
	}
	return words
}

// hasOrdinaryRequests reports whether the ordinary runs of the test have the cluster and all kinds of request of a spec.
func (k *test) hasOrdinaryRequests(s *experiment.Spec) bool {
	sameCluster := s.Nodes <= k.base.Nodes && s.With == k.base.With
	plainValues := s.Values == "" && s.LargeValues == 0
	return sameCluster && plainValues && (s.Deletes == 0 || k.base.Deletes > 0)
}
