// Package table shows a claims [Matrix], with what its settings cost ([Prices]): as a table
// for terminals, as Markdown, as JSON and as a page. [Matrix.Save] writes all four.
package table

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/results/rundir"
)

// Expected is what theory says of a claim in one setting.
type Expected uint8

const (
	// NoOpinion: theory says nothing, or nobody wrote it down.
	NoOpinion Expected = iota
	// Holds: the claim is a promise; one violation is one too many.
	Holds
	// Breaks: nothing promises it; it is expected to be broken sooner or
	// later.
	Breaks
)

// String returns "holds", "breaks" or "—".
func (e Expected) String() string {
	switch e {
	case Holds:
		return "holds"
	case Breaks:
		return "breaks"
	}
	return "—"
}

// Matrix compares what theory expects with what runs showed: rows × columns of
// cells.
type Matrix struct {
	// Subject names the store, and its setting if all rows have the same one. It may be empty.
	Subject string
	// Title says what it is, and between brackets how it was made.
	Title   string
	Columns []string
	Rows    []Row
	// Settings and Claims are the names and the groups of the rows, in the order in which the
	// grid has them. Other groups follow them. nil: as they come.
	Settings, Claims []string
	// CrossCheck counts the keys of all runs on which Porcupine agrees.
	CrossCheck checkers.CrossCheck
	// Tested summarizes the operations and the verified faults of all runs. It may be empty.
	Tested  string
	Prices  *Prices // nil: they were not measured
	Command string  // what makes it again; "" if nobody knows
	World   string  // of the runs; "" if it is unknown
	// Simulated reports that the runs can be replayed.
	Simulated bool
	// Interrupted: it ended early, and the cells have the runs that were done by then.
	Interrupted bool
	// Untested names the faults and worlds that were not requested. The Ledger has the other gaps.
	Untested []string
	// Notes qualify the verdict, such as by naming an emulated data structure.
	Notes []string
	// Setups describe the rows by name. A row without one is shown by its name alone.
	Setups []Setup
	// Ledger has the evidence of the runs, and decides the exit status. If it is nil, the cells do.
	Ledger *ledger.Ledger
	// Needs, if not nil, makes every format recommend the best settings that meet them.
	Needs *Needs
}

// titleParts returns what a title says, and what it says between brackets.
func titleParts(title string) (says, about string) {
	says, about, _ = strings.Cut(title, " (")
	return says, strings.TrimSuffix(about, ")")
}

// settings are the lines of the grid.
func (m *Matrix) settings() []string {
	if m.Settings != nil {
		return m.Settings
	}
	return m.distinct(func(r Row) string { return r.Name })
}

// claims are the blocks of the grid; there is at least one.
func (m *Matrix) claims() []string {
	if m.Claims != nil {
		return m.Claims
	}
	return m.groups()
}

// allClaims adds those that have a row only where they were broken, such as no-crash.
func (m *Matrix) allClaims() []string {
	return xslices.AppendNew(slices.Clone(m.claims()), m.groups()...)
}

// groups are those of all rows.
func (m *Matrix) groups() []string { return m.distinct(func(r Row) string { return r.Group }) }

func (m *Matrix) distinct(name func(Row) string) []string {
	return xslices.AppendNew([]string(nil), xslices.Map(m.Rows, name)...)
}

// Row is one row of a matrix; Cells is parallel to Matrix.Columns, and may be
// shorter.
type Row struct {
	// Group is the heading over this row and its neighbours of the same
	// group; "" for none.
	Group string
	Name  string
	Cells []Cell
}

// cell is that of a column.
func (r *Row) cell(j int) Cell {
	if j < len(r.Cells) {
		return r.Cells[j]
	}
	return Cell{}
}

// Cell is a claim in one setting. The zero Cell was not tried at all.
type Cell struct {
	Expected Expected
	// Runs is how many runs were judged, Broken how many of them broke the
	// claim and Unknown how many could not tell.
	Runs, Broken, Unknown int
	// Aimed is how many of Runs had another load, because the others did not break the claim. They end with the
	// first that does, whose flags are Aim. Rates omit them.
	Aimed int
	Aim   string
	// Ops is how many operations these runs had; 0 where nobody counted.
	Ops int
	// Failed is how many further runs failed themselves, with no verdict.
	Failed int
	// Enough, if positive, makes the cell a canary: its claim breaks so often that this many runs without a
	// violation indicate a defective test.
	Enough int
	// Note is the reason in words: why it should hold or break. Where it could not be decided
	// the Cause of that is a part of it.
	Note  string
	Cause string
	// Path is where the counterexample lies, "" for none.
	Path string
}

// ordinary returns the counts of a cell without its aimed runs.
func (c Cell) ordinary() (broken, runs int) {
	if c.Aimed > 0 {
		return 0, c.Runs - c.Aimed
	}
	return c.Broken, c.Runs
}

// Tried reports whether there is anything in the cell.
func (c Cell) Tried() bool { return c.Runs+c.Failed > 0 }

// Observed returns the verdict of all runs of the cell together. It tolerates as many undecided
// runs as every campaign does.
func (c Cell) Observed() checkers.Verdict {
	switch {
	case c.Broken > 0:
		return checkers.Broken
	case c.Failed > 0 || c.Runs == 0 || !tally.Tolerated(c.Unknown, c.Runs-c.Aimed):
		return checkers.Unknown
	}
	return checkers.Held
}

// State is what an observation means beside what was expected.
type State string

// The states, the most urgent first.
const (
	// Surprise: broken, though expected to hold.
	Surprise State = "surprise"
	// RunFailed: a run failed, and nothing worse was seen.
	RunFailed State = "run failed"
	// Undecided: too many runs were undecided.
	Undecided State = "undecided"
	// Silent: no run broke a claim that most runs used to break, so a fault or a checker has stopped working.
	Silent State = "silent"
	// AsExpected: held where it should hold, or broken where it should break.
	AsExpected State = "as expected"
	// NotSeen: expected to break, but no run broke it. This proves nothing:
	// the upper end of the interval says how rare it may be.
	NotSeen State = "not seen"
	// Noted: observed, with nothing to compare with.
	Noted State = "noted"
	// NotTried: there was no run.
	NotTried State = "not tried"
)

// State compares observed with expected.
func (c Cell) State() State {
	observed := c.Observed()
	switch {
	case !c.Tried():
		return NotTried
	case observed == checkers.Broken && c.Expected == Holds:
		return Surprise
	case c.Failed > 0:
		return RunFailed
	case observed == checkers.Unknown:
		return Undecided
	case c.Expected == NoOpinion:
		return Noted
	case observed == checkers.Broken || c.Expected == Holds:
		return AsExpected
	case c.Enough > 0 && c.Runs-c.Aimed >= c.Enough:
		return Silent
	}
	return NotSeen
}

// ExitStatus is [ExitBroken] if a claim that should hold was broken, else
// [ExitInterrupted] if it ended early, else [ExitFailed] if a run failed, else
// [ExitUnknown] if a cell that was tried is undecided or silent, none was tried or a
// promise lacks evidence, else [ExitHeld].
func (m *Matrix) ExitStatus() int {
	if m.Ledger != nil {
		return m.Ledger.Status()
	}
	var statuses []int
	for state := range m.states() {
		if state != NotTried {
			statuses = append(statuses, statusOf[state])
		}
	}
	if m.Interrupted {
		statuses = append(statuses, tally.Interrupted)
	}
	return tally.Worst(statuses...)
}

// statusOf has the states that are not green.
var statusOf = map[State]int{Surprise: tally.Broken, RunFailed: tally.Failed, Undecided: tally.Unknown, Silent: tally.Unknown}

// states are those that cells are in.
func (m *Matrix) states() map[State]bool {
	seen := map[State]bool{}
	m.each(func(_ *Row, _ string, c *Cell) { seen[c.State()] = true })
	return seen
}

// each visits the cells that have a column, in order.
func (m *Matrix) each(visit func(row *Row, column string, c *Cell)) {
	for i := range m.Rows {
		row := &m.Rows[i]
		for j := range row.Cells[:min(len(row.Cells), len(m.Columns))] {
			visit(row, m.Columns[j], &row.Cells[j])
		}
	}
}

// where names a cell in a sentence.
func (m *Matrix) where(row *Row, column string) string {
	if row.Group == "" {
		return m.Label(row.Name) + " · " + column
	}
	return row.Group + " · " + m.Label(row.Name) + " · " + column
}

// rate is the share of broken runs with its interval, in percent.
func (c Cell) rate() string {
	lo, hi := checkers.Wilson(c.ordinary())
	return fmt.Sprintf("%s–%s %%", textfmt.Rate(lo), textfmt.Rate(hi))
}

// JSON writes the matrix for machines: one object a cell, rates in [0, 1].
func (m *Matrix) JSON(w io.Writer) error {
	type cell struct {
		Group    string           `json:"group,omitempty"`
		Row      string           `json:"row"`
		Column   string           `json:"column"`
		Expected string           `json:"expected"`
		Observed checkers.Verdict `json:"observed"`
		State    State            `json:"state"`
		Runs     int              `json:"runs"`
		Ops      int              `json:"operations,omitempty"`
		Broken   int              `json:"broken"`
		Unknown  int              `json:"unknown"`
		Failed   int              `json:"failed"`
		Aimed    int              `json:"aimed,omitempty"`
		Aim      string           `json:"aim,omitempty"`
		Sentinel bool             `json:"sentinel,omitempty"`
		Rate     *float64         `json:"rate"` // null without runs
		Low      float64          `json:"rate_low"`
		High     float64          `json:"rate_high"`
		Note     string           `json:"note,omitempty"`
		Path     string           `json:"path,omitempty"`
	}
	type price struct {
		Row    string `json:"row"`
		Column string `json:"column"`
		Price
	}
	type split struct {
		Row string `json:"row"`
		Split
	}
	out := struct {
		Schema  int     `json:"schema"`
		Title   string  `json:"title"`
		Command string  `json:"command,omitempty"`
		World   string  `json:"world,omitempty"`
		Exit    int     `json:"exit"`
		Tested  string  `json:"tested,omitempty"`
		Setups  []Setup `json:"setups,omitempty"`
		Cells   []cell  `json:"cells"`
		Priced  string  `json:"prices_title,omitempty"`
		Prices  []price `json:"prices,omitempty"`
		Splits  []split `json:"splits,omitempty"`

		Subject  string   `json:"subject,omitempty"`
		Answer   []string `json:"answer,omitempty"`
		Untested []string `json:"not_tested,omitempty"`

		Partitions []string `json:"in_a_partition,omitempty"`

		CostNotes      costNotes       `json:"cost_notes,omitempty"`
		Recommendation *recommendation `json:"recommendation,omitempty"`

		CrossCheck checkers.CrossCheck `json:"porcupine,omitzero"`
		Notes      []string            `json:"notes,omitempty"`
		Ledger     *ledger.Ledger      `json:"ledger,omitempty"`
	}{Schema: formats.Matrix.Current, Title: m.Title, Command: m.Command, Exit: m.ExitStatus(), Cells: []cell{},
		Subject: m.Subject, Answer: m.answer(), Untested: m.Untested}
	out.CrossCheck, out.Notes, out.World = m.CrossCheck, m.Notes, m.World
	m.each(func(row *Row, column string, c *Cell) {
		j := cell{Group: row.Group, Row: row.Name, Column: column, Expected: c.Expected.String(), Observed: c.Observed(), State: c.State(),
			Runs: c.Runs, Ops: c.Ops, Broken: c.Broken, Unknown: c.Unknown, Failed: c.Failed, Sentinel: c.Enough > 0,
			Aimed: c.Aimed, Aim: c.Aim, Note: c.Note, Path: c.Path}
		if c.Expected == NoOpinion {
			j.Expected = "none"
		}
		if broken, runs := c.ordinary(); runs > 0 {
			rate := float64(broken) / float64(runs)
			j.Rate = &rate
		}
		j.Low, j.High = checkers.Wilson(c.ordinary())
		out.Cells = append(out.Cells, j)
	})
	out.Tested, out.Setups, out.Ledger = m.Tested, m.Setups, m.Ledger
	out.Partitions = m.partitions()
	out.CostNotes, out.Recommendation = m.costNotes(), m.recommend()
	if m.Prices != nil {
		out.Priced = m.Prices.Title
		for _, r := range m.Prices.Rows {
			for j := range r.Cells[:min(len(r.Cells), len(m.Prices.Columns))] {
				out.Prices = append(out.Prices, price{r.Name, m.Prices.Columns[j], r.Cells[j]})
			}
			for _, x := range r.Splits {
				out.Splits = append(out.Splits, split{r.Name, x})
			}
		}
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(out)
}

// The files of a saved matrix, one in each format.
const (
	savedTable    = "matrix.txt"
	savedMarkdown = "matrix.md"
	savedJSON     = "matrix.json"
	savedPage     = "matrix.html"
	savedPicture  = "matrix.svg"
)

// Save writes the matrix into a directory, in every format.
func (m *Matrix) Save(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("results: saving the matrix: %w", err)
	}
	for _, f := range []struct {
		name  string
		write func(io.Writer) error
	}{
		{savedTable, func(w io.Writer) error { return m.Table(w, TableOptions{Verbose: true}) }},
		{savedMarkdown, func(w io.Writer) error { return m.saveMarkdown(w, dir) }},
		{savedJSON, m.JSON},
		{savedPage, func(w io.Writer) error { return m.HTML(w, dir) }},
		{savedPicture, m.SVG},
	} {
		if err := rundir.WriteFile(filepath.Join(dir, f.name), f.write); err != nil {
			return err
		}
	}
	return nil
}
