package campaign

import (
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// An Identity is what a campaign knows about a failure. Go tests, hunts, nightly runs and the results browser all
// compare failures by it. They differ only in how much they know: a hunt and the browser know no ingredients, and only
// a nightly run examines them.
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

// Same reports whether a later failure is this one, as far as both are known.
func (id Identity) Same(later Identity) bool {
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
