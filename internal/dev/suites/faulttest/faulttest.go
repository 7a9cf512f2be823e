// Package faulttest runs a subject under every fault, one at a time. It tests the faults, not the subject: each must be
// verified on a system that does not cooperate with it.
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
const simulatedOnly = "clock:timer-jump,clock:timer-drift,kill:syncing,kill:sending,pause:failpoint"

// alike are variants that differ from another one of their kind only in their targets.
var alike = []string{"minority", "majority", "all", "halves", "bridge", "ring"}

// names has no effect on a store that only appends to existing files, as all stores do in such a short run. Package
// conformance tests it instead.
const names = "power:names"

// Every runs each variant of each kind of fault on a setting, in the docker or local world. The faults in the nemesis
// list refused must be refused; all others must take effect, be observed, and heal. It skips the variants in unfelt,
// which the system would not observe within a few seconds.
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

// enough is the number of calls after which a system must have observed a full disk, which accepts short appends until
// the file's last block is full. A busy machine needs more time for these calls.
const (
	enough  = 450
	longest = 2 * time.Minute
)

// prove requires that a fault is observed and heals. Only a full disk gets longer runs, until there are enough calls.
func prove(t *testing.T, s experiment.Spec, fault nemesis.Spec) {
	what, beside := fault.String(), ""
	switch what {
	case "leave":
		s.N, s.Nodes = s.Nodes, s.Nodes+1
	case "disk:lying": // observable only through a power loss that completes while the disk lies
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
