package rundir

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// ExplanationFile holds the [Explanation] of a run.
const ExplanationFile = "explanation.json"

// Explanation says when the failure of a simulated run was decided, and which code it involved.
//
// Its evidence is continuations. A continuation repeats the run up to a fork, and then goes on with
// another seed and without new faults. It fails if it breaks the same claim with the same code.
// All times are on the history's clock, and all intervals have 95 % confidence.
type Explanation struct {
	Schema int            `json:"schema"`
	Claim  checkers.Claim `json:"claim"`
	Code   checkers.Code  `json:"code,omitempty"`
	// Life follows the bytes behind the failure. It is nil outside the program world, and if no file bears on it.
	Life *Life `json:"life,omitempty"`

	// Runs is the number of continuations. OtherCode of them broke the claim with a different code,
	// and count as not failing. Errors could not be completed and are ignored; Error is the first reason.
	Runs      int    `json:"runs"`
	OtherCode int    `json:"other_code,omitempty"`
	Errors    int    `json:"errors,omitempty"`
	Error     string `json:"error,omitempty"`
	// Interrupted reports that the user ended the search.
	Interrupted bool `json:"interrupted,omitempty"`
	// Horizon is when the load of each continuation ended. It is 0 if they ran to their end.
	Horizon time.Duration `json:"horizon_ns,omitempty"`

	// Points has the chance of failure at each time of a fork. Curve pools them into a few ranges.
	Points []Chance `json:"points"`
	Curve  []Chance `json:"curve"`
	// Window is when the chance rose. It is nil if the continuations do not show a rise.
	Window *Rise `json:"window,omitempty"`
	// FromStart reports that there is no window because most continuations fail even from time 0.
	FromStart bool `json:"from_start,omitempty"`
	// Ranking is nil outside the program world, and if Life names a fault.
	Ranking *Ranking `json:"ranking,omitempty"`
}

// Chance counts the failures among the continuations that forked between From and To, inclusive.
type Chance struct {
	From   time.Duration `json:"from_ns"`
	To     time.Duration `json:"to_ns"`
	Runs   int           `json:"runs"`
	Failed int           `json:"failed"`
	// Low and High are the Wilson interval of Failed/Runs.
	Low  float64 `json:"low"`
	High float64 `json:"high"`
	// Fit is the monotone estimate of the chance at To, from all continuations.
	Fit float64 `json:"fit"`
}

// Rise is the period in which the chance of failure rose, with what the original run did in it. Each
// of its two ends holds with a probability of 95 %.
type Rise struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// Before pools the continuations that forked up to From, and After those from To on.
	Before Chance `json:"before"`
	After  Chance `json:"after"`
	// Active names the faults that began earlier and were still active at From.
	Active []string `json:"active,omitempty"`
	// Events are faults, crashes and steps of the counterexample, and Logs the nodes' output. Both
	// are in order of time. Messages come with the most unusual first.
	Events   []Occurrence `json:"events,omitempty"`
	Logs     []Occurrence `json:"logs,omitempty"`
	Messages []Occurrence `json:"messages,omitempty"`
	// Notes are sentences about what these lists lack.
	Notes []string `json:"notes,omitempty"`
}

// Occurrence is the first of Count events in a window that differ only in their numbers.
type Occurrence struct {
	At    time.Duration `json:"at_ns"`
	Kind  string        `json:"kind"`
	Node  int           `json:"node"` // -1: none
	Text  string        `json:"text"`
	Count int           `json:"count"`
}

// Ranking compares the code that failing and passing continuations executed between Since and Until.
type Ranking struct {
	Since time.Duration `json:"since_ns"`
	Until time.Duration `json:"until_ns"`
	// Failing and Passing are the sizes of the two groups, and Sources says how they were obtained.
	Failing int      `json:"failing"`
	Passing int      `json:"passing"`
	Sources []Source `json:"sources"`
	// Executed is the number of functions that any of them executed. It is 0 if they are too few to compare.
	Executed int `json:"executed"`
	// Served is set only in files of earlier versions.
	Served []Served `json:"served,omitempty"`
	// Functions are those that failing continuations executed significantly more, the most suspicious
	// first. Files of earlier versions also list others.
	Functions []Suspect `json:"functions"`
}

// Served says when and where the original run served an operation.
type Served struct {
	Op int `json:"op"` // index in History.Ops
	// Since is when its request arrived, and Until when the reply was sent.
	Since time.Duration `json:"since_ns"`
	Until time.Duration `json:"until_ns"`
	// Nodes received its request, or a message that it caused.
	Nodes []int `json:"nodes"`
	// Unsynced reports that a write for it was not synced before the reply, on a node that later lost power.
	Unsynced bool `json:"unsynced,omitempty"`
}

// Evidence says what the original run shows about a function. It is empty if the run shows nothing.
type Evidence string

// The kinds of evidence.
const (
	WroteUnsynced Evidence = "wrote"  // it was on the stack of an unsynced write; see [Served]
	RanServing    Evidence = "served" // the block ran while, and where, an operation was served
)

// MaxSuspects is the most functions that a [Ranking] lists.
const MaxSuspects = 1000

// Source counts the continuations of a [Ranking] that were made in one way.
type Source struct {
	Kind    SourceKind `json:"kind"`
	Failing int        `json:"failing"`
	Passing int        `json:"passing"`
}

// SourceKind says how a continuation treats the window, which is the whole run if none was found.
type SourceKind string

// The first three kinds fork at the start of the window.
const (
	SameFaults  SourceKind = "same-faults"  // the faults of the window begin as planned
	OtherFaults SourceKind = "other-faults" // their variants and targets are redrawn
	NoFaults    SourceKind = "no-faults"    // they do not begin
	AfterWindow SourceKind = "after-window" // the fork is at the end of the window
)

// Suspect is a function with the block of its code that best separates failing from passing
// continuations.
type Suspect struct {
	// Rank counts from 1. Functions that the ranking cannot separate share it.
	Rank     int    `json:"rank"`
	Function string `json:"function"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	// Evidence is set only in files of earlier versions.
	Evidence Evidence `json:"evidence,omitempty"`
	// Score is the mean of (f-p)/(f+p) over all pairs of a failing and a passing continuation, where f
	// and p count the executions of the block. It is 1 if only, and all, failing continuations ran it.
	// Low and High are its interval.
	Score float64 `json:"score"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
	// Significant reports that the score stays above 0 after a correction for the number of blocks.
	Significant bool `json:"significant"`
	// Failing and Passing are the mean executions of the block per continuation.
	Failing float64 `json:"failing"`
	Passing float64 `json:"passing"`
}

// WriteExplanation stores the explanation of the run's failure, and replaces an earlier one.
func (d *Dir) WriteExplanation(e *Explanation) error { return d.writeJSON(ExplanationFile, e) }

func (d *Dir) readExplanation() (*Explanation, error) {
	e, err := readOptional[Explanation](d, ExplanationFile, formats.Explanation)
	if err != nil || e == nil {
		return nil, err
	}
	chances := slices.Concat(e.Points, e.Curve)
	if w := e.Window; w != nil {
		chances = append(chances, w.Before, w.After)
	}
	if slices.ContainsFunc(chances, func(c Chance) bool { return !c.valid() }) {
		return nil, rangecheck.InFile(filepath.Join(d.path, ExplanationFile), errors.New("a chance is out of range: delete the file"))
	}
	return e, nil
}

func (c *Chance) valid() bool {
	return 0 <= c.From && c.From <= c.To && c.Runs > 0 && 0 <= c.Failed && c.Failed <= c.Runs &&
		0 <= c.Low && c.Low <= c.High && c.High <= 1 && 0 <= c.Fit && c.Fit <= 1
}
