// Package view presents a hunt in three forms: a summary for a terminal, a full text and a page.
// Each arranges one [Hunt] into the blocks of package report, which escapes foreign text.
package view

import (
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// Hunt is what a reader learns about a hunt.
type Hunt struct {
	Verdict string // "held", "broken", "unknown" or "failed"
	Subject string
	Setting string // it equals Subject if the setting has no name
	Title   string // the setting, the world and the seed
	Size    string // the numbers of runs and operations
	// Answer explains the verdict. For a hunt that held, it says what held: "all 6 claims".
	Answer string
	// Doubts are the reasons why the hunt is incomplete, without a full stop.
	Doubts []string
	// Remedies are lines on how to resolve them.
	Remedies []string
	// Omissions are what the verdict does not cover, without a full stop.
	Omissions []string
	// Untested names them without their reasons, the largest first.
	Untested []string
	// Ledger provides the table of claims by faults. It is nil for a report of an earlier release.
	Ledger *ledger.Ledger
	// Remarks are the sentences that every form has. Method has those that the summary omits.
	Remarks, Method []string
	// Bound summarizes the bounds in Claims. It is empty unless the hunt held and has one.
	Bound  string
	Causes []Cause
	// Stopped means that a failure ended the hunt, so only the page shows what it covered.
	Stopped bool

	Claims            Table
	ClaimNotes        []string
	Faults, Scenarios Counts
	// Code is a selection of the coverage, and Packages is all of it.
	Code, Packages Table
	// Reached has sentences on crash points, expected log lines and assertions.
	Reached []string
	Gaps    []Gap
	// Inapplicable lists scenarios, and Uncounted the causes for which runs did not count.
	Inapplicable, Uncounted List

	Command, CoverCommand string
	Build                 string
}

// A Cause is the failures that probably have one cause.
type Cause struct {
	Failures []Failure
	Evidence string // a sentence on what only their runs have in common
}

// A Failure is the runs that failed in one way.
type Failure struct {
	Broken bool   // false: the runs could not be carried out
	Title  string // the claim and the runs
	Reason string
	Steps  []string
	Origin string // a sentence on how the first run was derived, if it was targeted
	Faults string // of the first run

	Link, Command string // of the saved run, if there is one
	// Local is the command that repeats a failure without faults in the local world, or "".
	Local string
	// Original is the run before shrinking, if it may show another bug.
	Original *Failure
}

// A Table has its headings in the first row. All columns but the first are numbers.
type Table [][]string

// Counts are numbers of runs by name.
type Counts struct {
	Title string
	Rows  []Count
}

// A Count is a row of [Counts].
type Count struct {
	Name string
	Runs int
}

// Most returns the largest count.
func (c Counts) Most() int { return xslices.Max(c.Rows, func(row Count) int { return row.Runs }) }

// A List is omitted if it has no items.
type List struct {
	Title string
	Items []string
}

// A Gap lists things of one kind that the hunt never reached.
type Gap struct {
	Title string
	Items []string
	// Noun is the unit in which the summary counts the items. It is empty for the user's own patterns and
	// assertions, which the summary quotes.
	Noun string
}
