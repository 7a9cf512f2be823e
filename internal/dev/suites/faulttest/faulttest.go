// Package faulttest puts a subject under every fault there is, one at a time. It tests the faults and
// not the subject: each has to be proved on a system that knows nothing of it.
package faulttest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// Members are the faults that need a system whose members can be changed.
const Members = "join,leave,replace"

// simulatedOnly are the faults that no real machine has.
const simulatedOnly = "clock:timer-jump,clock:timer-drift,kill:syncing,kill:sending,kill:rare,power:rare,pause:failpoint"

// alike are variants that differ from another one of their kind only in whom they strike.
var alike = []string{"minority", "majority", "all", "halves", "bridge", "ring"}

// names takes nothing from a store that appends to the files it has, as all do in so short a run.
// Package conformance has a program that feels it.
const names = "power:names"

// Every runs each variant of each kind on a setting, in containers or in the local world. Those of the
// nemesis list refused have to be refused; all others to take effect, to be felt, and to heal. Variants
// that the system has no reason to notice in a few seconds are named as unfelt, and are not run.
func Every(t *testing.T, of *subject.Subject, setting, world, refused string, unfelt ...string) {
	s := experiment.Default(of, world)
	s.Setting, s.Seed, s.Rate, s.Claims = setting, 1, 300, []checkers.Claim{checkers.NoCrash}
	s.Before, s.During, s.Recovery, s.Settle = time.Second, 3*time.Second, time.Second, time.Second
	never := slices.Concat(parse(t, refused), parse(t, simulatedOnly))
	all, err := s.Abilities(t.Context())
	require.NoError(t, err)
	for _, a := range all {
		if slices.Contains(alike, a.Fault.Variant) || slices.Contains(append(unfelt, names), a.Fault.String()) {
			continue
		}
		t.Run(a.Fault.String(), func(t *testing.T) {
			if slices.ContainsFunc(never, a.Fault.Overlaps) {
				require.Error(t, a.Refusal)
				return
			}
			require.NoError(t, a.Refusal)
			t.Parallel()
			prove(t, s, a.Fault)
		})
	}
}

func parse(t *testing.T, list string) []nemesis.Spec {
	faults, err := nemesis.Parse(list)
	require.NoError(t, err)
	return faults
}

// enough is how many calls a system has to get before it has to notice a full disk, which takes short
// appends until the last block of the file is full. A busy machine needs longer for them.
const (
	enough  = 450
	longest = 2 * time.Minute
)

// prove requires that a fault heals, and is felt: a full disk by the time of enough calls, any other at once.
func prove(t *testing.T, s experiment.Spec, fault nemesis.Spec) {
	what, beside := fault.String(), ""
	switch what {
	case "leave":
		s.N, s.Nodes = s.Nodes, s.Nodes+1
	case "disk:lying": // only a loss of power shows it, and only one that is complete before the lying ends
		s.During = 10 * time.Second
		what, beside = "disk:lying:all", ",power:unsynced:all@2s-3s"
	}
	for ; s.During <= longest; s.During *= 2 {
		s.Nemesis = what + "@0s-" + s.During.String() + beside
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		h, felt := out.Run.History, true
		require.NotEmpty(t, h.Faults)
		for _, f := range h.Faults {
			t.Logf("%s\nfelt: %s\nhealed: %s", f.Detail, f.Felt().Evidence, f.Recovery.Evidence)
			assert.True(t, f.Recovery.OK, "it did not heal")
			felt = felt && f.Effect.OK && f.InForce.OK
		}
		if felt {
			return
		}
		require.Equal(t, "disk:full", what, "it was not felt")
		calls := callsUnder(h, &h.Faults[0])
		require.Less(t, calls, enough, "it was not felt")
		t.Logf("only %d calls in %v", calls, s.During)
	}
	t.Fatalf("it was not felt, and the clients never made %d calls", enough)
}

func callsUnder(h *history.History, f *history.Fault) (calls int) {
	for i := range h.Ops {
		if o := &h.Ops[i]; f.Start <= o.Call && o.Call < f.End {
			calls++
		}
	}
	return calls
}
