package subject

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// watched reports whether a claim is about a setting's log patterns or invariants, or its assertions.
func watched(c checkers.Claim) bool {
	d, _ := checkers.Define(c) // a user's claim may have replaced the built-in one
	return d.Watched()
}

// checkWatched returns an error if a log pattern or an invariant of the setting is invalid.
func (set *Setting) checkWatched(system harness.System) error {
	if i := slices.IndexFunc(set.Promises, func(p Promise) bool { return watched(p.Claim) && p.Except != "" }); i >= 0 {
		return fmt.Errorf("%s is promised under all faults, so it can have no exceptions: "+
			"use a second setting for those faults", set.Promises[i].Claim)
	}
	if err := (harness.LogPatterns{Never: set.LogNever, Expect: set.LogExpect}).Validate(); err != nil {
		return err
	}
	roles, err := harness.RolesOf(system, cmp.Or(set.Nodes, 3))
	if err != nil {
		return nil // the roles need another size; harness.Run validates the invariants with that one
	}
	return harness.ValidateInvariants(set.Invariants, roles)
}

// completing adds the watched claims to what a Deploy function promises, and a reason where it gives none.
func completing(deployed func(checkers.Claim) Expectation) func(checkers.Claim) Expectation {
	return func(c checkers.Claim) Expectation {
		if watched(c) {
			return expect(nil, c)
		}
		x := deployed(c)
		if x.Holds {
			x.Reason = cmp.Or(x.Reason, "the setting promises it")
		} else {
			x.Reason = cmp.Or(x.Reason, "the setting does not promise it")
		}
		return x
	}
}
