package campaign

import (
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// An Identity is what a campaign knows about a failure. Go tests, hunts, nightly runs and the results browser all
// compare failures by it. They differ only in how much they know: a hunt knows no ingredients, and only a nightly run
// examines them.
//
// A failure is new unless it is the same as a known one. It is fixed once [ledger.Recheck.Sufficient] says so.
type Identity struct {
	ledger.Key
	Profile ingredient.Profile
	// Final means that no examination will narrow the profile.
	Final bool
}

// Same reports whether two failures agree in all that is known of both. A message, such as that of a panic, identifies
// its bug whatever the faults were.
func (id Identity) Same(other Identity) bool {
	if !id.Key.Same(other.Key) {
		return false
	}
	if id.Detail != "" {
		return true
	}

	final := id.Final || other.Final
	return id.Profile.Agrees(other.Profile) && (!final || id.Profile.Overlaps(other.Profile))
}

// IsNew reports whether a failure is none of the known ones.
func (id Identity) IsNew(known []Identity) bool { return !slices.ContainsFunc(known, id.Same) }
