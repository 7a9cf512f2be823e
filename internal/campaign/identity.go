package campaign

import (
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// An Identity is what a campaign knows about a failure. Go tests, hunts, nightly runs and the results browser all
// compare failures by it. Two are the same if they have the same setting and symptom, and if one kind of fault may
// explain both. The code of a violation is no part of the symptom, because it depends on the load.
//
// A failure is new unless it is the same as a known one. It is fixed once [ledger.Recheck.Sufficient] says so, or after
// [ledger.QuietNights].
type Identity struct {
	ledger.Key
	Profile ingredient.Profile
	// Final means that no examination will narrow the profile.
	Final bool
	// Provisional marks a simulated failure whose ingredients no earlier campaign has settled. A race needs no fault,
	// but network faults may make it far more frequent, so the network is not yet taken for its cause.
	Provisional bool
}

// IdentityOf returns the identity of a failure of which nothing is known but one run.
func IdentityOf(key ledger.Key, run *results.Test) Identity {
	schedule, _ := nemesis.Decode(run.Schedule) // Without a schedule, any fault may explain the failure.
	return Identity{Key: key, Profile: ingredient.Profile{Maybe: ingredient.OfFaults(schedule)}, Final: true, Provisional: true}
}

// Same reports whether a later failure is this one, as far as both are known.
func (id Identity) Same(later Identity) bool {
	id.Kind = id.Symptom()
	later.Kind = later.Symptom()
	if !id.Key.Same(later.Key) {
		return false
	}
	if SelfEvident(later.Kind) {
		return true
	}

	// The network then explains a later failure only if this one had no other fault.
	if id.Provisional {
		id.Profile = id.Profile.Without(ingredient.Network)
		later.Profile = later.Profile.Perhaps(ingredient.Network)
	}
	final := id.Final || later.Final
	return id.Profile.Agrees(later.Profile) && (!final || id.Profile.Overlaps(later.Profile))
}

// IsNew reports whether a failure is none of the known ones.
func (id Identity) IsNew(known []Identity) bool {
	return !slices.ContainsFunc(known, func(k Identity) bool { return k.Same(id) })
}

// SelfEvident reports whether a symptom identifies its bug whatever the faults were, as the message of a panic does.
func SelfEvident(k failure.Kind) bool { return k.Detail != "" }
