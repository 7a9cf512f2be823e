package nightly

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/hunt"
	"github.com/assay-chaos/assay/results/subject"
)

// Cell is the runs of one setting under one mix of faults.
type Cell struct {
	Name string `json:"name"`
	Runs int    `json:"runs"`
	Ops  int    `json:"operations"`
	// Promises is how many answers there were to claims that should hold,
	// Broken and Unknown how many of these were bad.
	Promises int `json:"promises"`
	Broken   int `json:"broken"`
	Unknown  int `json:"unknown"`
	Failed   int `json:"failed"` // runs that failed themselves
	// Undecided counts the runs with an unknown answer. Summaries of earlier versions lack it.
	Undecided int `json:"undecided,omitempty"`
	// Why describes the first of the gravest problems: a broken promise, then a failed run, then
	// an unknown answer. Command repeats that run, if it is known.
	Why     string `json:"why,omitempty"`
	Command string `json:"command,omitempty"`
	// Took is the sum of the runs' wall-clock times. It is 0 where they were not measured.
	Took time.Duration `json:"took_ns,omitempty"`
}

// undecided assumes the worst of a summary that has no count of undecided runs.
func (c *Cell) undecided() int {
	if c.Undecided == 0 && c.Unknown > 0 {
		return max(c.Runs, 1)
	}
	return c.Undecided
}

// status returns the exit status of the cell. A cell without runs has nothing against it.
func (c *Cell) status() int {
	return tally.Tally{Runs: max(c.Runs, 1), Broken: c.Broken, Failed: c.Failed, Undecided: c.undecided()}.Status()
}

// gravity ranks the cell's worst problem. It is 0 if there is none.
func (c *Cell) gravity() int {
	switch {
	case c.Broken > 0:
		return 3
	case c.Failed > 0:
		return 2
	case c.Unknown > 0:
		return 1
	}
	return 0
}

// under stands in the name of a cell between the setting and its faults.
const under = " under "

// noFault stands there for none.
const noFault = "no fault"

func cellName(s *experiment.Spec, d *subject.Deployed) string {
	faults := cmp.Or(s.Nemesis, noFault)
	name := s.Setting
	if d.N > 0 {
		name += fmt.Sprintf(" %d/%d/%d", d.N, d.R, d.W)
		if s.Nodes > d.N {
			name += fmt.Sprintf(" on %d nodes", s.Nodes)
		}
	}
	return name + under + faults
}

// cell gives a cell by name, and begins it if it is new.
func (st *Stage) cell(name string) *Cell {
	at, found := slices.BinarySearchFunc(st.Cells, name, func(c *Cell, name string) int { return strings.Compare(c.Name, name) })
	if !found {
		st.Cells = slices.Insert(st.Cells, at, &Cell{Name: name})
	}
	return st.Cells[at]
}

// add counts a run, and reports whether it broke a promise or failed.
func (st *Stage) add(r *executed) (bad bool) {
	c := st.cell(r.cell)
	c.Runs++
	c.Took += r.took
	problem := func(count *int, format string, args ...any) {
		before := c.gravity()
		if *count++; c.gravity() > before {
			c.Why = fmt.Sprintf("seed %d: ", r.spec.Seed) + fmt.Sprintf(format, args...)
			c.Command = results.JoinCommand(r.spec.Command())
			if r.out != nil && r.spec.Subject.File != "" { // it names the run directory's copy, if there is one
				c.Command = results.JoinCommand(r.out.Record().Replay)
			}
		}
	}
	if r.err != nil {
		problem(&c.Failed, "%v", r.err)
	}
	if r.out != nil {
		c.Ops += len(r.out.Run.History.Ops)
	}
	c.Promises += len(r.promised)
	undecided := false
	for _, result := range r.promised {
		switch {
		case result.Verdict == checkers.Broken:
			problem(&c.Broken, "%s broken: %s", result.Claim, result.Reason)
		case result.Verdict == checkers.Held:
		case r.known != nil: // a shrunk run tests little: it only must not break again
		default:
			problem(&c.Unknown, "%s unknown: %s", result.Claim, result.Reason)
			undecided = true
		}
	}
	if undecided {
		c.Undecided++
	}
	return r.err != nil || len(r.broken) > 0
}

// addHunt enters the hunt of a setting as one cell. The hunt's own demands on coverage do not apply,
// because it only adds to the other stages and may be short.
func (st *Stage) addHunt(setting string, report *hunt.Report, took time.Duration) *Cell {
	t := report.Total()
	c := st.cell(setting + under + "drawn faults")
	c.Runs, c.Ops, c.Took, c.Undecided, c.Why = t.Runs, t.Ops, took, t.Runs-t.Tested, t.Idle
	for _, a := range t.Claims {
		c.Promises += a.Held + a.Broken + a.Unknown
		c.Broken += a.Broken
		c.Unknown += a.Unknown
		c.Undecided = max(c.Undecided, a.Unknown)
	}
	for _, f := range t.Failures {
		if c.Why = f.String(); f.Claim == "" {
			c.Failed += f.Runs
		}
	}
	return c
}

// addMatrix takes the cells of the matrix whose claims should hold, and tells of
// silent sentinels.
func (s *Summary) addMatrix(m *results.Matrix, took time.Duration) {
	st := s.stage(matrixStage)
	st.Took += took
	for _, row := range m.Rows {
		for j, c := range row.Cells {
			if c.State() == results.Silent {
				s.doubt("%s of %s under %s is no longer broken: %s", row.Group, row.Name, m.Columns[j], c.Tell())
			}
			if c.Expected != results.Holds {
				continue
			}
			cell := st.cell(row.Name + under + m.Columns[j])
			before := cell.gravity()
			cell.Runs = max(cell.Runs, c.Runs+c.Failed)
			cell.Ops = max(cell.Ops, c.Ops)
			cell.Promises += c.Runs
			cell.Broken += c.Broken
			cell.Unknown += c.Unknown
			cell.Undecided = max(cell.Undecided, c.Unknown)
			cell.Failed = max(cell.Failed, c.Failed)
			if c.State() == results.Surprise {
				f := Failure{Stage: st.Name, Cell: cell.Name, Claims: []checkers.Claim{checkers.Claim(row.Group)}, Reason: fmt.Sprintf("%s: %d of %d runs broke it; %s", row.Group, c.Broken, c.Runs, c.Note), Path: c.Path}
				if run, err := results.Load(c.Path); err == nil {
					f.Test, f.Command = run.Test, run.Test.ReplayCommand()
				}
				s.Failures = append(s.Failures, f)
				if cell.gravity() > before {
					cell.Why, cell.Command = f.Reason, f.Command
				}
			} else if cell.gravity() > before {
				cell.Why, cell.Command = c.Note, ""
			}
		}
	}
}
