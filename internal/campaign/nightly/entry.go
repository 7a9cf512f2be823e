package nightly

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// An entry is a known failure, and what this nightly run has shown about its reproducer.
type entry struct {
	campaign.Known
	id          entryID
	open        bool // it is in the list, and has not been closed
	afterGreen  bool // the previous nightly run did not have it
	ingredients []string

	repeated *sighting // nil unless it has failed again
	passed   bool      // it ran, and nothing failed
	evidence ledger.Recheck
	// The rate of its variations has clearly changed.
	moreFrequent, lessFrequent bool
	retired                    string // why it can no longer be run
}

// entryID identifies an entry of the list, whose positions another campaign may change.
type entryID struct {
	subject, name, command string
	key                    ledger.Key
}

func idOf(k *campaign.Known) entryID {
	return entryID{k.Test.Subject, k.Label, k.Command, cmp.Or(k.Cases()...).Key}
}

func (id entryID) indexIn(list []campaign.Known) int {
	return slices.IndexFunc(list, func(k campaign.Known) bool {
		return idOf(&k) == id || (id.name != "" && k.Label == id.name)
	})
}

// symptom returns what the reproducer shows.
func (e *entry) symptom() failure.Kind { return cmp.Or(e.Cases()...).Symptom() }

func (e *entry) profile() ingredient.Profile {
	switch {
	case e.Profile != nil:
		return *e.Profile
	case e.repeated != nil:
		return e.repeated.profile
	}
	return ingredient.Profile{Maybe: e.ingredients}
}

// inherited reports whether an earlier release listed the failure, and it has not stopped since. An upgrade may
// change the history of its reproducer.
func (e *entry) inherited() bool { return e.open && e.Label == "" && !e.afterGreen }

// mayExplain reports whether failing runs can belong to the entry. In real time a reproducer often passes, so the
// entry keeps its name even then, and [entry.recurred] decides whether it is announced.
func (e *entry) mayExplain() bool {
	realTime := !experiment.Simulated(e.Test.World)
	return e.open && e.retired == "" && len(e.Cases()) > 0 && (realTime || e.recurred())
}

// recurred reports whether the entry is still the failure that was announced.
func (e *entry) recurred() bool {
	// A message identifies its bug without a reproducer.
	evident := e.repeated != nil || e.inherited() || campaign.SelfEvident(e.symptom())
	return evident && !e.afterGreen && !e.lessFrequent
}

func (e *entry) String() string {
	return fmt.Sprintf("%s in %s, last broken on %s",
		cmp.Or(e.Label, checkers.ListClaims(e.Claims)), scopeOfTest(&e.Test).label(), e.Last)
}
