package experiment

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// coverage follows a script's steps, to find the faults that no operation overlapped or followed.
type coverage struct {
	begun    bool
	operated bool           // the script has used a client of ours
	loaded   bool           // the workload runs in the background
	pending  []harness.Step // concurrent steps
	requests uint64         // of the test's own clients, at the latest step
	unused   []string       // faults since the last operation
}

// idle reports whether the script has begun, and the runner sends no requests for it.
func (c *coverage) idle() bool { return c.begun && !c.loaded && len(c.pending) == 0 }

func (c *coverage) note(step *harness.Step, requests uint64) {
	if step.Call > 0 {
		c.pending = append(c.pending, *step)
	}
	switch step.Kind {
	case harness.StepBegin:
		c.begun = true
	case harness.StepStartLoad, harness.StepStopLoad:
		c.loaded = step.Kind == harness.StepStartLoad
	}
	operates := func(s harness.Step) bool { return s.Kind == harness.StepOperation }
	active := c.begun && (c.loaded || operates(*step) || slices.ContainsFunc(c.pending, operates))
	c.operated = c.operated || active
	if active || requests > c.requests {
		c.unused = nil
	}
	c.requests = requests
	if step.Kind == harness.StepInject && !active {
		c.unused = append(c.unused, step.Fault)
	}
}

// changesFaults reports whether a pending call injects or heals a fault.
func (c *coverage) changesFaults(call int) bool {
	return slices.ContainsFunc(c.pending, func(s harness.Step) bool {
		return s.Call == call && (s.Kind == harness.StepInject || s.Kind == harness.StepHeal)
	})
}

func (c *coverage) ended(call int) {
	c.pending = slices.DeleteFunc(c.pending, func(s harness.Step) bool { return s.Call == call })
}

// notices returns what a finished script may seem to have tested, but has not.
func (p *player) notices() (notices []string) {
	if unused := p.coverage.unused; unused != nil {
		notices = append(notices, "the script sent no request during or after "+textfmt.List(unused))
	}
	if why := p.whyDialsSucceeded(); why != "" {
		notices = append(notices, "connect timeouts were not tested "+why)
	}
	return notices
}
