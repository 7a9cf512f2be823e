package hunt

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// Report is what a hunt, or a shard of one, has shown. Only in real time does it have times and paths.
type Report struct {
	Schema int `json:"schema"`
	Question
	Shard       Shard `json:"shard"`
	Lost        []int `json:"lost,omitempty"` // shards that [Merge] did not get
	Interrupted bool  `json:"interrupted,omitempty"`
	// Regressions are the known cases that fail again.
	Regressions []Failure `json:"regressions,omitempty"`
	// Notes are remarks that do not affect the verdict, as sentences.
	Notes      []string               `json:"notes,omitempty"`
	Blocks     []*Tally               `json:"blocks"` // in order
	Behaviours confidence.Discoveries `json:"behaviours"`

	// evidence has the known cases and the runs, except those in [Tally.Ledger]. It is nil if the report was
	// stored without a ledger.
	evidence *ledger.Ledger
	coverage coverage.Code
	corpus   savedCorpus
}

// Failure is the first of the runs that broke a claim, or could not be made, for one cause.
type Failure struct {
	Claim checkers.Claim `json:"claim,omitempty"` // "": the run itself failed
	// Cause is the code and detail of the result, or the kind of error. [Failure.Key] identifies the failure.
	Cause  string       `json:"cause"`
	Reason string       `json:"reason"`
	Runs   int          `json:"runs"`
	Number int          `json:"number"`           // of the run, from 0
	Strike string       `json:"strike,omitempty"` // the exposure that it was aimed at, in words
	Case   string       `json:"case,omitempty"`   // its file, if it was known
	Test   results.Test `json:"test"`
	// Expected means that none of these runs broke a promise. Earlier releases did not record it.
	Expected bool `json:"expected,omitempty"`
	// Signature has the log lines ("log:…") and the functions with branches ("code:…") that all of these
	// runs showed, and no passing run of their blocks. Only hunts of servers have it.
	Signature []string `json:"signature,omitempty"`
	// Path is the run directory of a run in real time; see [Config.Out].
	Path string `json:"path,omitempty"`
	// Findings are all failures of the first run, starting with this one. Earlier releases did not record them.
	Findings []ledger.Finding `json:"findings,omitempty"`

	start   error
	outcome *trial.Outcome
	logged  []string
}

// Logged returns the expected log patterns that all of its runs matched. They are not stored.
func (f *Failure) Logged() []string { return f.logged }

// Outcome returns the run of a violation in real time. It is nil for all other failures, and for those
// that were read from a file.
func (f *Failure) Outcome() *trial.Outcome { return f.outcome }

// Key identifies the failure in the hunt's ledger.
func (f *Failure) Key() ledger.Key { return ledger.KeyOf(f.Test.Setting, f.findings()[0].Kind) }

func (f *Failure) identity() campaign.Identity { return campaign.IdentityOf(f.Key(), &f.Test) }

// about returns the failure with its i-th finding in front.
func (f Failure) about(i int) Failure {
	x := f.Findings[i]
	f.Findings = slices.Concat(f.Findings[i:i+1], f.Findings[:i], f.Findings[i+1:])
	f.Claim, f.Reason = x.Claim, x.Reason
	f.Cause = strings.TrimSuffix(string(x.Code)+": "+x.Detail, ": ")
	return f
}

// Err returns the error of a run that failed to start, for [trial.SaveFailedStart]. It is nil for
// all other failures, and for those that were read from a file.
func (f *Failure) Err() error { return f.start }

func newReport(q Question, shard Shard) *Report {
	return &Report{Schema: formats.Hunt.Current, Question: q, Shard: shard, Behaviours: confidence.Discoveries{},
		evidence: new(ledger.Ledger), corpus: savedCorpus{formats.Corpus.Current, map[int][]savedRun{}}}
}

// beginBlock adds a block, whose ledger is still growing.
func (r *Report) beginBlock(first int, l *ledger.Ledger) *Tally {
	block := newTally(first)
	block.Ledger = l
	r.Blocks = append(r.Blocks, block)
	return block
}

// add counts a run of the last block, which its ledger has already entered.
func (r *Report) add(o *observation) {
	block := r.Blocks[len(r.Blocks)-1]
	block.add(o.tally(r.drawn(o.Number)))
	r.coverage.Add(o.Cover)
	o.Cover = nil
	if o.planned.IsProbe() {
		return
	}

	if e := o.planned.Entry; e != nil && slices.Contains(r.opening(), e.Name) {
		block.Scenarios[e.Name] = block.Scenarios[e.Name].plus(o.scenarioRuns())
	}
	block.project(block.Ledger.SumOf(o.Cell.Group, o.Cell.Name))
	r.Behaviours.Add(o.Number, o.behaviours...)
}

// endBlock moves the evidence of the last block to the report's own ledger, unless the report is a shard.
func (r *Report) endBlock() {
	if block := r.Blocks[len(r.Blocks)-1]; r.Shard.Of == 1 {
		r.evidence.Merge(block.Ledger)
		block.Ledger = nil
	}
}

// baseLedger returns a copy of the entries that belong to no block, or nil if the report has no ledger.
func (r *Report) baseLedger() *ledger.Ledger {
	if r.evidence == nil {
		return nil
	}
	l := new(ledger.Ledger)
	l.Merge(r.evidence)
	return l
}

// Total adds all blocks up. Its failures begin with the regressions.
func (r *Report) Total() *Tally {
	t := newTally(0)
	t.add(&Tally{Failures: r.Regressions})
	for _, b := range r.Blocks {
		t.add(b)
	}
	return t
}

// over reports whether a failure has ended the hunt.
func (r *Report) over() bool {
	return !r.KeepGoing && (len(r.Regressions) > 0 || len(r.Blocks) > 0 && len(r.Blocks[len(r.Blocks)-1].Failures) > 0)
}
