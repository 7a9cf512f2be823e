package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// This file groups failures by their probable cause, as a hint for the reader. Failures belong together if their
// runs share log lines or code that no passing run has.

const (
	// fewestPassing is how many runs of a block must hold before the others have a signature.
	fewestPassing = 10
	// longestSignature bounds the entries of a signature, and shownSignature those in the text.
	longestSignature, shownSignature = 100, 3
)

// contrast separates the behaviours of a block's passing runs from those of its failures.
type contrast struct {
	blocks   blockNames
	passed   int             // runs
	passing  map[string]bool // their behaviours
	suspects map[ledger.Key]map[string]bool
}

func newContrast() *contrast {
	return &contrast{passing: map[string]bool{}, suspects: map[ledger.Key]map[string]bool{}}
}

// add counts the new behaviours of a run, and records them if it has passed.
func (c *contrast) add(o *observation) {
	behaviours := slices.Concat(o.behaviours, c.blocks.executed(o.Cover))
	o.fresh += xslices.Count(behaviours, func(name string) bool { return !c.passing[name] })
	if o.failure != nil || o.idle != "" {
		return
	}
	c.passed++
	for _, name := range behaviours {
		c.passing[name] = true
	}
}

// suspect records which of a failing run's behaviours all runs with its failure have shown.
func (c *contrast) suspect(o *observation) {
	key := o.failure.Key()
	earlier, seen := c.suspects[key]
	common := map[string]bool{}
	for _, name := range slices.Concat(o.behaviours, c.blocks.executed(o.Cover)) {
		if !c.passing[name] && (!seen || earlier[name]) {
			common[name] = true
		}
	}
	c.suspects[key] = common
}

// sign gives the failures of a finished block their signatures.
func (c *contrast) sign(failures []Failure) {
	if c.passed < fewestPassing {
		return
	}
	for i := range failures {
		f := &failures[i]
		var lines, functions []string
		for name := range c.suspects[f.Key()] {
			switch {
			case c.passing[name]:
			case strings.HasPrefix(name, ofLog):
				lines = append(lines, name)
			case strings.HasPrefix(name, ofCode):
				functions = append(functions, name[:strings.LastIndexByte(name, ':')])
			}
		}
		slices.Sort(lines)
		all := append(lines, xslices.SortedSet(functions)...)
		f.Signature = all[:min(len(all), longestSignature)]
	}
}

// A Group is the violations that probably have one cause.
type Group struct {
	// Failures are indexes into [Report.Violations].
	Failures []int `json:"failures"`
	// Signature is what the signatures of all of them share.
	Signature []string `json:"signature,omitempty"`
}

// Groups returns the violations by their probable cause, in order. A violation joins a group if it is the same failure as
// the first one, or if they share at least half of the shorter signature. Different crashes are never grouped.
func (r *Report) Groups() (groups []Group) {
	violations := r.Violations()
	crashed := func(i int) bool { return violations[i].Claim == checkers.NoCrash }
	for i, f := range violations {
		at := slices.IndexFunc(groups, func(g Group) bool {
			if first := violations[g.Failures[0]]; first.identity().Same(f.identity()) {
				return true
			}

			common := len(xslices.Intersect(g.Signature, f.Signature))
			return common > 0 && 2*common >= min(len(g.Signature), len(f.Signature)) &&
				!(crashed(i) && slices.ContainsFunc(g.Failures, crashed))
		})
		if at < 0 {
			groups = append(groups, Group{[]int{i}, f.Signature})
			continue
		}
		groups[at] = Group{append(groups[at].Failures, i), xslices.Intersect(groups[at].Signature, f.Signature)}
	}
	return groups
}

// WorthShrinking reports whether a hunt should spend time on the i-th of its [Report.Violations]. One that keeps
// going does not for a known failure, or for a further symptom of one probable cause.
func (r *Report) WorthShrinking(i int) bool {
	first := slices.ContainsFunc(r.Groups(), func(g Group) bool { return g.Failures[0] == i })
	return !r.KeepGoing || first && r.Violations()[i].Case == ""
}

// causes returns first the runs that could not be carried out, and then the violations by group.
func (r *Report) causes(p *Page) (causes []view.Cause) {
	for _, f := range r.Total().Failures {
		if f.Claim == "" {
			causes = append(causes, view.Cause{Failures: []view.Failure{p.failure(&f)}})
		}
	}
	violations := r.Violations()
	for _, g := range r.Groups() {
		c, runs := view.Cause{}, 0
		for _, i := range g.Failures {
			f := &violations[i]
			v := p.failure(f)
			switch {
			case f.Strike != "" && r.ofServers(): // in a report of an earlier release
				v.Origin = "That run repeated an earlier one, and injected a fault " + f.Strike + "."
			case f.Strike != "":
				v.Origin = "That run targeted a moment at which an earlier run was close to a violation: " +
					f.Strike + "."
			}
			c.Failures, runs = append(c.Failures, v), runs+f.Runs
		}
		if runs > 1 && len(g.Signature) > 0 { // a single run has many rare behaviours by chance
			c.Evidence = fmt.Sprintf("These %d runs, and no run that held, %s.", runs, describeSignature(g.Signature))
		}
		causes = append(causes, c)
	}
	return causes
}

// String describes the failure in a sentence.
func (f *Failure) String() string { return f.describe().String() }

func (f *Failure) describe() view.Failure {
	where := cmp.Or(f.Case, "run "+textfmt.Count(f.Number+1))
	if f.Runs > 1 {
		where += fmt.Sprintf(" and %s more like it", textfmt.Count(f.Runs-1))
	}
	if f.Claim == "" {
		return view.Failure{Title: where + " (" + f.Test.Name + ")", Reason: f.Reason}
	}
	title := string(f.Claim) + " in " + where
	if f.Expected {
		title += ", as expected"
	}
	sentence := cmp.Or(f.findings()[0].Sentence, f.Reason)
	return view.Failure{Broken: true, Title: title, Reason: sentence, Faults: f.Test.Plan.Nemesis}
}

func describeSignature(signature []string) string {
	parts := xslices.Map(signature[:min(len(signature), shownSignature)], describeBehaviour)
	if more := len(signature) - len(parts); more > 0 {
		return fmt.Sprintf("%s (hunt.json has %d more)", textfmt.List(parts), more)
	}
	return textfmt.List(parts)
}

// describeBehaviour returns a predicate for a node that shows a behaviour of its own logs or code.
func describeBehaviour(name string) string {
	if words, ok := strings.CutPrefix(name, ofLog); ok {
		return `logged "` + textfmt.Clip(words, 100) + `"`
	}
	function := strings.TrimPrefix(name, ofCode)
	return "executed a branch of " + function[strings.LastIndexByte(function, '/')+1:]
}
