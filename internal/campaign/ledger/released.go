package ledger

import "fmt"

// This file has the methods that only programs for earlier releases call. They reach a ledger through public fields,
// such as that of a nightly summary.

// Grid returns the rows of [Ledger.GridTable] for all worlds, or nil if there is no obligation.
func (l *Ledger) Grid() [][]string { return l.GridIn("") }

// GridIn is [Ledger.Grid] for one world, or for all if world is "".
func (l *Ledger) GridIn(world string) [][]string { return l.GridTable(world).Rows }

// AddIgnored counts a run that is neither evidence nor a failure, in an extra series.
func (l *Ledger) AddIgnored(scope Scope, name string) {
	l.Add(Run{Series: Series{Scope: scope, Name: name, Extra: true}, Ignored: true})
}

// Expect enters an extra series that is named as an omission unless it gets a run.
func (l *Ledger) Expect(s Series) { l.Plan(s, Plan{}) }

// Omit records what a default leaves out. It is named beside the verdict, and does not change it.
func (l *Ledger) Omit(format string, args ...any) {
	l.Omitted = union(l.Omitted, fmt.Sprintf(format, args...))
}
