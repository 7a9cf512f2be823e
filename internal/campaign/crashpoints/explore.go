// Package crashpoints tests the recovery of a program from the states that a crash could leave on its disk.
//
//  1. A source run records the states. The program world takes the disk at each site (an operation, a class of
//     files and a call stack), applies each kind of crash to a copy, and keeps one state of each group of similar
//     ones; see package crashpoint.
//  2. The node starts alone on each state (check.go). It must not exit. The only node of a cluster must also serve,
//     and return what it had acknowledged (acknowledged.go). The sites of its recovery yield further states.
//     After an unfamiliar recovery it gets more writes and another power loss.
//  3. A state that fails is only a suspect. An ordinary run repeats the source run up to the same crash
//     (confirm.go), and only its claims decide. If that run passes, and the node fails alone in the same way on an
//     intact disk, the symptom says nothing about the state.
//  4. A thorough explorer also gives such a run to each state that a lone node cannot decide (rejoin.go). The node
//     rejoins its peers, which must converge and keep what they had acknowledged.
//
// States from before the load are not recorded; the fault timing "boot" covers the first start.
//
// Sources: Pillai et al., All File Systems Are Not Created Equal, OSDI 2014 (ALICE); Gu et al., Scalable and
// Accurate Application-Level Crash-Consistency Testing via Representative Testing, OOPSLA 2025 (Pathfinder).
package crashpoints

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// A Source is a run whose crash points are tested.
type Source struct {
	// Spec has a schedule, and no bursts.
	Spec   experiment.Spec
	Faults crashpoint.Faults
	// Context separates its groups of states from those of sources with a different one.
	Context string
	// Late omits the first half of the fault phase, so that the disks have more data.
	Late bool
	// Promises reports whether one of some claims counts if the run has further entries in its fault list.
	Promises func(entries []string, claims ...checkers.Claim) bool
}

// An Explorer works through the crash points of some sources. Its results depend only on its fields and on the
// budgets of its steps. It is not safe for concurrent use.
type Explorer struct {
	Sources []Source
	// Thorough spends a run on each state that a lone node cannot decide, and more runs on each kind of suspect.
	Thorough bool
	// Options are those of the runs.
	Options experiment.Options
	// Run executes an ordinary run with a recording, which may be nil. It reports whether the run is a failure
	// of the hunt. The outcome is nil if there is none.
	Run func(context.Context, experiment.Spec, *crashpoint.Recording) (_ *trial.Outcome, failed bool)

	begun      int // sources
	queue      []*candidate
	postponed  []*candidate // until all sources have run
	rejoining  []*candidate // they need a whole run, and wait until all sources have run
	groups     crashpoint.Groups
	recoveries map[string]int    // how often each kind of recovery was followed by writes
	attempts   map[suspected]int // to confirm each failure; confirmed if one has succeeded
}

// source is a [Source] that has run.
type source struct {
	Source
	run    *experiment.Run
	writes *writes // nil: the data cannot be checked
	hashes map[uint64]bool
	kinds  map[string]bool // of its states; see candidate.kind
	calls  calls

	intact   map[int]*crashpoint.State // by node
	baseline map[int]suspected         // how a node fails alone on its intact state; zero if it does not
	// impatient means that its nodes stall on the bench for a reason that no further run will confirm.
	impatient bool
}

// A candidate is a state to check.
type candidate struct {
	*crashpoint.State
	source  *source
	first   *crashpoint.State // from which the node was recovering; nil: it was in the source run
	excused bool              // the node failed alone, as it does on an intact disk
}

// origin returns the state in the source run.
func (c *candidate) origin() *crashpoint.State { return cmp.Or(c.first, c.State) }

// kind is a coarser group, which ignores the call stack and what else is lost. One state of each kind is checked
// before the others, so that a short hunt gets to all sources.
func (c *candidate) kind() string {
	_, operation, _ := strings.Cut(c.Site, "-")
	return fmt.Sprint(operation, c.Power, c.Loss, c.Corrupt, c.first != nil)
}

// entries returns the entries of a fault list that stand for the crashes. They decide what the subject promises.
func (c *candidate) entries() []string {
	if c.first != nil {
		return append(entriesOf(c.first), entriesOf(c.State)...)
	}
	return entriesOf(c.State)
}

// Done reports whether all states of all sources have been checked.
func (e *Explorer) Done() bool {
	return e.begun == len(e.Sources) && len(e.queue)+len(e.postponed)+len(e.rejoining) == 0
}

// runCost is the cost of an ordinary run for each of its nodes, in starts of a node.
const runCost = 6

// Step continues until it has spent a budget, which counts starts of a node, or until a run has failed. It returns
// what it has added to the coverage, and what it has spent. That can exceed the budget by one run or state.
func (e *Explorer) Step(ctx context.Context, budget int) (_ *Coverage, spent int, err error) {
	s := &step{Explorer: e}
	defer s.closeBench(ctx)
	if e.attempts == nil {
		e.attempts, e.recoveries = map[suspected]int{}, map[string]int{}
		s.covered.Unexplored = len(e.Sources)
	}
	for err == nil && s.spent < budget && !s.failed && !e.Done() && ctx.Err() == nil {
		switch {
		case len(e.queue) > 0:
			err = s.checkNext(ctx)
		case e.begun < len(e.Sources):
			err = s.record(ctx)
		case len(e.rejoining) > 0:
			err = s.rejoinNext(ctx)
		default:
			e.queue, e.postponed = e.postponed, nil
		}
	}
	if ctx.Err() != nil {
		err = nil
	}
	return &s.covered, s.spent, err
}

// step is the state of one call of Step.
type step struct {
	*Explorer
	bench   *bench // nil until it is needed
	covered Coverage
	spent   int
	failed  bool
}

// afterCrash is the time that the fault phase must have left after a crash, for a further power loss.
const afterCrash = 1500 * time.Millisecond

// record executes the next source, and queues its states.
func (s *step) record(ctx context.Context) error {
	from := &source{Source: s.Sources[s.begun], hashes: map[uint64]bool{}, kinds: map[string]bool{},
		intact: map[int]*crashpoint.State{}, baseline: map[int]suspected{}}
	s.begun++
	spec := from.Spec
	r := &crashpoint.Recording{Faults: from.Faults, Groups: &s.groups, Context: from.Context, Intact: from.intact,
		From: spec.Before, To: spec.Before + spec.During - min(afterCrash, spec.During/2)}
	if from.Late {
		r.From = (r.From + r.To) / 2
	}
	var err error
	if spec.Schedule, err = experiment.CopySchedule(spec.Schedule); err != nil {
		return err
	}
	if from.run, err = from.Spec.Resolve(); err != nil {
		return err
	}
	out := s.execute(ctx, spec, r)
	if ctx.Err() != nil {
		return nil
	}
	if s.covered.Unexplored--; out == nil || out.Run.History == nil {
		return nil
	}
	from.calls = callsOf(out.Run.History)
	if spec.Nodes == 1 {
		from.writes = writesOf(out.Run.History)
	}
	s.enqueue(from, r, nil)
	return nil
}

func (s *step) execute(ctx context.Context, spec experiment.Spec, r *crashpoint.Recording) *trial.Outcome {
	s.spent += runCost * spec.Nodes
	out, failed := s.Run(ctx, spec, r)
	s.failed = failed
	return out
}

// enqueue adds the new states of a recording. Those of a source run come in the order in which bugs are likely.
func (s *step) enqueue(from *source, r *crashpoint.Recording, first *crashpoint.State) {
	if first == nil {
		slices.SortStableFunc(r.States, func(a, b *crashpoint.State) int { return harm(b) - harm(a) })
	}
	for _, state := range r.States {
		key, c := state.Hash+uint64(state.Node), &candidate{State: state, source: from, first: first}
		switch {
		case from.hashes[key]:
			continue
		case from.kinds[c.kind()]:
			s.postponed = append(s.postponed, c)
		default:
			s.queue = append(s.queue, c)
		}
		from.hashes[key], from.kinds[c.kind()] = true, true
		s.covered.States++
	}
	s.covered.Add(&Coverage{Sites: slices.Sorted(maps.Keys(r.Sites)), States: r.Skipped})
}

// checkNext checks the first state of the queue, and confirms it if it is suspect.
func (s *step) checkNext(ctx context.Context) error {
	c := s.queue[0]
	s.queue = slices.Delete(s.queue, 0, 1)
	result, err := s.check(ctx, c)
	if err != nil || ctx.Err() != nil {
		return err
	}
	inCluster := c.source.Spec.Nodes > 1
	switch {
	case result.suspicion != nil:
		return s.investigate(ctx, c, result.suspicion)
	case s.Thorough && inCluster && !result.refused && c.source.Promises(c.entries(), finalClaims...):
		s.rejoining = append(s.rejoining, c)
	default:
		s.covered.count(result, c.first != nil)
	}
	return nil
}
