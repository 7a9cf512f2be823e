package experiment

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/util/rangecheck"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/trial"
)

// ShrinkOptions bound the search for a smaller run.
type ShrinkOptions struct {
	// Time bounds the search, which starts after the original run was built and repeated.
	Time time.Duration
	// Seeds is how many seeds each step may try while the run stays large. It is a power of 5, and
	// zero means 5. Rare violations need more.
	Seeds uint64
	// SameNodes keeps the size of the cluster.
	SameNodes bool
	// Progress is called after every run.
	Progress func(Shrunk)
	// Run are the options of every run.
	Run Options
}

// shrinkRange is what Time may be.
var shrinkRange = rangecheck.Range[time.Duration]{Flag: "for", Least: time.Millisecond, Most: rangecheck.Longest}

// Shrunk is a smaller run that breaks the same claim.
type Shrunk struct {
	Spec   Spec
	Claim  checkers.Claim
	Ops    int // operations that it invokes
	Faults int // episodes in its schedule
	Runs   int // how many were tried
	// Complete means that no further step helps. It is false if the time ran out first.
	Complete bool
}

// Shrink searches for a smaller simulated run that breaks the claim, which the spec must break. It
// tries fewer nodes, operations, keys, clients and faults, shorter faults and phases, and constant
// delays. It keeps each step after which the claim is still broken, and repeats until none helps.
// While the run is large, each step also tries other seeds. The result is deterministic unless the
// time runs out.
func Shrink(ctx context.Context, s Spec, claim checkers.Claim, o ShrinkOptions) (Shrunk, error) {
	if !Simulated(s.World) {
		return Shrunk{}, fmt.Errorf("a run in the %s world cannot be shrunk, because it cannot be repeated", s.World)
	}
	if err := shrinkRange.Check(o.Time); err != nil {
		return Shrunk{}, err
	}
	var err error
	if s.Schedule, err = s.Faults(); err != nil {
		return Shrunk{}, err
	}
	k := &shrinker{ctx: ctx, opts: o, claim: claim, best: Shrunk{Claim: claim}}
	x, err := s.Expect(claim)
	if err != nil {
		return Shrunk{}, err
	}
	k.promised = x.Holds
	judged := s.Claims
	s.informational = slices.DeleteFunc(slices.Clone(s.Informational()), func(c checkers.Claim) bool { return c == claim })
	s.Claims = []checkers.Claim{claim}
	if !k.try(s) {
		if err := cmp.Or(k.err, ctx.Err()); err != nil {
			return Shrunk{}, err
		}
		return Shrunk{}, fmt.Errorf("%s is not broken by this run, so there is nothing to shrink", claim)
	}
	k.deadline = time.Now().Add(o.Time)
	for k.seeds, k.helped = 1, true; !k.over(); {
		if !k.helped {
			if k.best.Ops <= large || k.seeds >= cmp.Or(o.Seeds, 5) {
				break
			}
			k.seeds *= 5
		}
		k.helped = false
		k.steadyMembers()
		if !o.SameNodes {
			k.fewerNodes()
		}
		k.fewerOps()
		k.fewerFaults()
		k.shorter()
		k.plainer()
	}
	if k.err != nil {
		return Shrunk{}, k.err
	}
	k.best.Complete = !k.over()
	k.best.Spec.Claims = judged
	return k.best, ctx.Err()
}

// Run executes the smaller run again, to save or report it. It returns an error if the claim is
// not broken this time.
func (s *Shrunk) Run(ctx context.Context, o Options) (*trial.Outcome, error) {
	o.Small = true
	out, err := Execute(ctx, s.Spec, o)
	if err != nil {
		return out, err
	}
	if r := out.Result(s.Claim); r.Verdict != checkers.Broken {
		return out, fmt.Errorf("%s was broken, but is %s when the run is repeated: this nondeterminism is a bug in assay", s.Claim, r.Verdict)
	}
	return out, nil
}

// large is a run of which more is asked than its own seed can give, in operations: where
// a violation is rare, a run with something changed mostly has none.
const large = 20

type shrinker struct {
	ctx      context.Context
	opts     ShrinkOptions
	claim    checkers.Claim
	promised bool      // in the run that is shrunk, and so in every smaller one
	deadline time.Time // zero until the search begins
	best     Shrunk
	faults   []nemesis.Spec // the fault list of best
	last     int            // place of the last operation of the violation, in its history
	helped   bool           // something became smaller
	detail   string         // the log pattern or invariant that must stay broken
	seeds    uint64         // how many are tried for each change
	err      error
}

func (k *shrinker) over() bool {
	return k.err != nil || k.ctx.Err() != nil || !k.deadline.IsZero() && !time.Now().Before(k.deadline)
}

// try runs a spec, and keeps it if the claim is broken by no more operations
// than so far.
func (k *shrinker) try(s Spec) bool {
	if k.over() {
		return false
	}
	run, err := s.Resolve()
	if err != nil || k.promised && !run.deployed.Expect(k.claim).Holds {
		return false
	}
	out, err := run.Execute(k.ctx, k.opts.Run)
	if err != nil {
		if k.ctx.Err() == nil {
			k.err = err
		}
		return false
	}
	k.best.Runs++
	r := out.Result(k.claim)
	if detail := failure.Of(&r).Detail; k.best.Runs == 1 {
		k.detail = detail
	} else if detail != k.detail {
		r.Verdict = checkers.Unknown
	}
	ops := len(out.Run.History.Ops)
	broken := r.Verdict == checkers.Broken && (k.best.Runs == 1 || ops <= k.best.Ops)
	if broken {
		k.best.Spec, k.best.Ops, k.best.Faults, k.faults = s, ops, len(s.Schedule), run.faults
		k.last = ops - 1
		if n := len(r.Minimal); n > 0 {
			k.last = r.Minimal[n-1]
		}
		k.helped = true
	}
	if k.opts.Progress != nil {
		k.opts.Progress(k.best)
	}
	return broken
}

// vary tries the best spec with something changed.
func (k *shrinker) vary(change func(s *Spec)) bool {
	for i := range k.seeds {
		s := k.best.Spec
		s.Schedule, s.Seed = slices.Clone(s.Schedule), s.Seed+i
		if change(&s); k.try(s) {
			return true
		}
	}
	return false
}

// fewerOps ends the run where the violation does, and then looks for one that
// comes earlier with fewer keys and clients.
func (k *shrinker) fewerOps() {
	k.cut()
	for _, n := range []int{1, 2, k.best.Spec.Keys / 2} {
		if n > 0 && n < k.best.Spec.Keys && k.vary(func(s *Spec) { s.Keys = n }) {
			k.cut()
			break
		}
	}
	for _, n := range []int{1, 2, 3, k.best.Spec.Clients / 2, k.best.Spec.Clients - 1} {
		if n > 0 && n < k.best.Spec.Clients && k.vary(func(s *Spec) { s.Clients = n }) {
			k.cut()
			break
		}
	}
	for k.best.Spec.Rate > 0 && (k.slower(8) || k.slower(2)) {
		k.cut()
	}
}

// slower offers fewer operations in the same time.
func (k *shrinker) slower(by float64) bool {
	return k.vary(func(s *Spec) { s.Rate /= by })
}

// less makes a length of time shorter as long as that helps: much at first. Every change
// moves all that comes after it, so that a violation may miss one length and not the next.
func (k *shrinker) less(of func(s *Spec) *time.Duration) {
	for helped := true; helped; {
		now := *of(&k.best.Spec)
		helped = slices.ContainsFunc([]time.Duration{now / 16, now / 4, now / 2, now / 4 * 3}, func(d time.Duration) bool {
			return d >= time.Millisecond && k.vary(func(s *Spec) { *of(s) = d })
		})
	}
}

// cut looks for the least number of operations after which the claim is broken
// already. Up to there it is the same run.
func (k *shrinker) cut() {
	if n := k.last + 1; n < k.best.Ops {
		k.vary(func(s *Spec) { s.MaxOps = n })
	}
	for lo := 0; lo+1 < k.best.Ops && !k.over(); { // lo are too few
		mid := (lo + k.best.Ops) / 2
		if !k.vary(func(s *Spec) { s.MaxOps = mid }) {
			lo = mid
		}
	}
}

// fewerFaults leaves out what the violation does not need, at best everything,
// and shortens the rest.
func (k *shrinker) fewerFaults() {
	if len(k.best.Spec.Schedule) == 0 {
		return
	}
	if k.vary(func(s *Spec) { s.Schedule, s.Nemesis = []harness.Episode{}, "" }) {
		return
	}
	for i := len(k.best.Spec.Schedule) - 1; i >= 0; i-- {
		// Later faults were drawn for the members as a change leaves them.
		if all := k.best.Spec.Schedule; len(all) > 1 && (i == len(all)-1 || !nemesis.SpecOf(all[i].Fault).Reconfigures()) {
			k.vary(func(s *Spec) { s.Schedule = slices.Delete(s.Schedule, i, i+1) })
		}
	}
	// Only kinds that are left are asked for. Programs are told of them, so that is a change too.
	if left := kindsLeft(k.faults, k.best.Spec.Schedule); left != k.best.Spec.Nemesis {
		k.vary(func(s *Spec) { s.Nemesis = left })
	}
	for i := range k.best.Spec.Schedule {
		k.less(func(s *Spec) *time.Duration { return &s.Schedule[i].For })
	}
	// Earlier faults need fewer operations in front of them.
	for {
		first := k.best.Spec.Schedule[0].At
		if first == 0 || !k.earlier(first) && (first/2 < time.Millisecond || !k.earlier(first/2)) {
			return
		}
		k.cut()
	}
}

// earlier moves all faults.
func (k *shrinker) earlier(by time.Duration) bool {
	return k.vary(func(s *Spec) {
		for i := range s.Schedule {
			s.Schedule[i].At -= by
		}
	})
}

// kindsLeft is a nemesis list without the kinds that a schedule does not have.
func kindsLeft(specs []nemesis.Spec, schedule []harness.Episode) string {
	var left []nemesis.Spec
	for _, s := range specs {
		means := func(e harness.Episode) bool {
			f, told := nemesis.SpecOf(e.Fault), s.Told()
			return f == told || told.Variant == "" && s.Overlaps(f)
		}
		if slices.ContainsFunc(schedule, means) {
			left = append(left, s)
		}
	}
	return nemesis.List(left)
}

// fewestNodes is the smallest cluster in which a majority can do without a node.
const fewestNodes = 3

// fewerNodes tries smaller clusters, where the quorums are the setting's own.
func (k *shrinker) fewerNodes() {
	usual := k.best.Spec
	usual.R, usual.W = 0, 0
	d, err := usual.Deployed()
	if was := &k.best.Spec; err != nil || cmp.Or(was.R, d.R) != d.R || cmp.Or(was.W, d.W) != d.W {
		return
	}
	for nodes := fewestNodes; nodes < k.best.Spec.Nodes; nodes++ {
		s := usual
		s.Nodes, s.N = nodes, min(s.N, nodes)
		if s.MakeRoom(); s.Nodes == nodes {
			k.redraw(s)
		}
	}
}

// steadyMembers does without changes of the members.
func (k *shrinker) steadyMembers() {
	if s := k.best.Spec; slices.ContainsFunc(k.faults, nemesis.Spec.Reconfigures) {
		s.Nemesis = nemesis.List(slices.DeleteFunc(slices.Clone(k.faults), nemesis.Spec.Reconfigures))
		k.redraw(s)
	}
}

// redraw tries a spec for other nodes than its faults name: with a few fresh schedules, none
// longer than the best.
func (k *shrinker) redraw(s Spec) {
	for range max(k.seeds, 5) {
		s.Schedule = nil
		drawn, err := s.Faults()
		s.MaxOps = k.best.Ops
		if s.Schedule = drawn[:min(len(drawn), k.best.Faults)]; err == nil && k.try(s) {
			return
		}
		s.Seed++
	}
}

// shorter takes the time away that the violation does not need.
func (k *shrinker) shorter() {
	k.less(func(s *Spec) *time.Duration { return &s.Before })
	k.less(func(s *Spec) *time.Duration { return &s.During })
	if k.claim != checkers.Recovers { // no store recovers in no time
		k.less(func(s *Spec) *time.Duration { return &s.Recovery })
	}
}

// plainer turns the dials of the load back, and makes all delays the same.
func (k *shrinker) plainer() {
	reset(k, "", func(s *Spec) *string { return &s.With })
	reset(k, 0, func(s *Spec) *float64 { return &s.Reads })
	reset(k, 0, func(s *Spec) *float64 { return &s.Deletes })
	reset(k, 0, func(s *Spec) *float64 { return &s.Skew })
	reset(k, 0, func(s *Spec) *float64 { return &s.WriteOnce })
	reset(k, "", func(s *Spec) *string { return &s.Reread })
	reset(k, false, func(s *Spec) *bool { return &s.Speculate })
	reset(k, 0, func(s *Spec) *int { return &s.MoveEvery })
	reset(k, 0, func(s *Spec) *int { return &s.Backlog })
	reset(k, 0, func(s *Spec) *int { return &s.Faster })
	reset(k, 0, func(s *Spec) *time.Duration { return &s.TailDelay })
	reset(k, true, func(s *Spec) *bool { return &s.PlainDelays })
}

// reset tries the plain value of a field, unless it has that.
func reset[T comparable](k *shrinker, plain T, of func(*Spec) *T) {
	if *of(&k.best.Spec) != plain {
		k.vary(func(s *Spec) { *of(s) = plain })
	}
}

// Told reports whether [Spec.Command] reproduces the spec exactly: its phases follow from its
// duration, and its schedule from its seed.
func (s *Spec) Told() bool {
	usual := *s
	usual.SetDuration(s.Duration())
	if s.fixedPhases || len(s.Forks) > 0 || usual.Before != s.Before || usual.Recovery != s.Recovery {
		return false
	}
	if s.Schedule == nil {
		return true
	}
	usual.Schedule = nil
	drawn, err := usual.Faults()
	a, err2 := nemesis.Encode(drawn)
	b, err3 := nemesis.Encode(s.Schedule)
	return errors.Join(err, err2, err3) == nil && bytes.Equal(a, b)
}
