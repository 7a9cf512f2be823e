package sets_test

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

const (
	nodes   = 3
	clients = 6
	tick    = int64(10 * time.Millisecond)
)

// An event is an update, with the events of its element that its node had received.
type event struct {
	add  bool
	time int
	past map[*event]bool
}

// A design decides from the events of an element whether a replica has it.
type design func(events []*event) bool

func addsWin(events []*event) bool {
	return slices.ContainsFunc(events, func(add *event) bool {
		return add.add && !slices.ContainsFunc(events, func(e *event) bool { return !e.add && e.past[add] })
	})
}

func removesWin(events []*event) bool {
	return slices.ContainsFunc(events, func(add *event) bool {
		return add.add && !slices.ContainsFunc(events, func(e *event) bool { return !e.add && !add.past[e] })
	})
}

func lastWriterWins(events []*event) bool {
	return len(events) > 0 && slices.MaxFunc(events, func(a, b *event) int { return cmp.Compare(a.time, b.time) }).add
}

// lastArrivalWins is a bug: a remove also cancels the adds that it had not seen, if they arrived before it.
func lastArrivalWins(events []*event) bool { return len(events) > 0 && events[len(events)-1].add }

// ignoresRemoves is a bug.
func ignoresRemoves(events []*event) bool {
	return slices.ContainsFunc(events, func(e *event) bool { return e.add })
}

// A replica has the events of each element, in the order of their arrival.
type replica map[history.Value][]*event

func (r replica) merge(other replica) {
	for v, events := range other {
		for _, e := range events {
			if !slices.Contains(r[v], e) {
				r[v] = append(r[v], e)
			}
		}
	}
}

// A simulation runs clients against a replicated set. Node 0 is cut off during the second half of the run.
type simulation struct {
	*rand.Rand
	design design
	// synchronous makes all nodes share one replica, and moves lets clients change their node.
	synchronous, moves bool
	// drops discards half of the updates of unknown outcome.
	drops bool

	h        *history.History
	replicas [nodes]replica
	process  [clients]int32
	node     [clients]int
	lastRead [clients]history.List
	delayed  []history.Op // updates of unknown outcome that have yet to take effect
}

func (s simulation) run(seed uint64, steps int) checkers.Input {
	s.Rand = rand.New(rand.NewPCG(seed, 1))
	s.h = &history.History{Keys: []string{"k"}}
	for n := range s.replicas {
		s.replicas[n] = replica{}
		if s.synchronous {
			s.replicas[n] = s.replicas[0]
		}
	}
	for c := range clients {
		s.process[c], s.node[c] = int32(c), c%nodes
	}

	for step := range steps {
		s.operate(step)
		from, to := s.IntN(nodes), s.IntN(nodes)
		if step < steps/2 || (from == 0) == (to == 0) {
			s.replicas[to].merge(s.replicas[from])
		}
		if len(s.delayed) > 0 && s.IntN(20) == 0 {
			s.apply(&s.delayed[0], step)
			s.delayed = s.delayed[1:]
		}
	}

	from, until := int64(steps/2)*tick-1, int64(steps+2)*tick
	cut := []history.Link{{From: 0, To: 1}, {From: 0, To: 2}, {From: 1, To: 0}, {From: 2, To: 0}}
	s.h.Faults = []history.Fault{{
		Kind: "partition", Start: from, End: until, Partition: &history.Partition{Among: []int{0, 1, 2}, Links: cut},
		Effect: history.Proof{OK: true, At: from}, InForce: history.Proof{OK: true, At: until},
		Recovery: history.Proof{OK: true, At: until},
	}}
	return s.finish(until + tick)
}

// finish lets the replicas converge, and reads each of them.
func (s *simulation) finish(at int64) checkers.Input {
	for n := range nodes * nodes {
		s.replicas[n/nodes].merge(s.replicas[n%nodes])
	}
	in := checkers.Input{History: s.h}
	for n := range nodes {
		values := s.list(n)
		in.Replicas = append(in.Replicas, []harness.Replica{{Present: len(values) > 0, Values: values}})
		s.h.Ops = append(s.h.Ops, history.Op{
			F: history.ReadAll, Process: int32(1000 + n), Node: int16(n),
			Call: at, Return: at + tick, Outcome: history.OK, Out: history.Value(len(s.h.Lists)),
		})
		s.h.Lists = append(s.h.Lists, values)
	}
	in.FinalReads = in.Replicas
	return in
}

// operate lets one client read, add a new element, remove one that it has read, or change one of a few shared ones.
// The shared elements change from time to time, because a remove of unknown outcome excuses every later loss.
func (s *simulation) operate(step int) {
	c := s.IntN(clients)
	if s.moves && s.IntN(5) == 0 {
		s.node[c] = s.IntN(nodes)
	}
	call := int64(step) * tick
	o := history.Op{
		F: history.ReadAll, Process: s.process[c], Node: int16(s.node[c]),
		Call: call, Return: call + tick/2, Outcome: history.OK, Out: history.Nil,
	}

	shared := history.Value(step/30*2 + s.IntN(2))
	switch choice := s.IntN(8); {
	case choice == 0:
		o.F, o.Arg = history.Add, history.Value(1000+step)
	case choice == 1 && len(s.lastRead[c]) > 0:
		o.F, o.Arg = history.Remove, s.lastRead[c][s.IntN(len(s.lastRead[c]))]
	case choice == 2:
		o.F, o.Arg = history.Add, shared
	case choice == 3:
		o.F, o.Arg = history.Remove, shared
	}

	switch {
	case o.F == history.ReadAll:
		s.lastRead[c] = s.list(s.node[c])
		o.Out = history.Value(len(s.h.Lists))
		s.h.Lists = append(s.h.Lists, s.lastRead[c])
	case s.IntN(20) == 0:
		o.Outcome = history.Info
		s.process[c] += clients
		if !s.drops || s.IntN(2) == 0 {
			s.delayed = append(s.delayed, o)
		}
	default:
		s.apply(&o, step)
	}
	s.h.Ops = append(s.h.Ops, o)
}

func (s *simulation) apply(o *history.Op, step int) {
	r := s.replicas[o.Node]
	e := &event{add: o.F == history.Add, time: 2 * step, past: make(map[*event]bool)}
	if o.Outcome == history.Info {
		e.time++ // It follows the operation of this step.
	}
	for _, earlier := range r[o.Arg] {
		e.past[earlier] = true
	}
	r[o.Arg] = append(r[o.Arg], e)
}

func (s *simulation) list(node int) history.List {
	r := s.replicas[node]
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(v history.Value) bool { return !s.design(r[v]) })
}

const runs = 20

// verdicts counts the verdicts of each claim in several runs.
func (s simulation) verdicts(t *testing.T, claims ...checkers.Claim) map[checkers.Claim]map[checkers.Verdict]int {
	counts := make(map[checkers.Claim]map[checkers.Verdict]int)
	for _, c := range claims {
		counts[c] = make(map[checkers.Verdict]int)
	}
	for seed := range uint64(runs) {
		in := s.run(seed, 480)
		require.NoError(t, in.History.Validate())
		for _, r := range checkers.Check(in, claims, checkers.Budget{Work: 200_000}, options) {
			counts[r.Claim][r.Verdict]++
		}
	}
	t.Log(counts)
	return counts
}

var options = checkers.JudgeOptions{Linearizable: checkers.Options{Model: checkers.ModelSet}, Engine: checkers.AssayEngine}

func (s simulation) requireHeld(t *testing.T, claims ...checkers.Claim) {
	for claim, counts := range s.verdicts(t, claims...) {
		assert.Zero(t, counts[checkers.Broken], "%s has false alarms", claim)
		assert.GreaterOrEqual(t, counts[checkers.Held], runs*95/100, "%s is undecided too often", claim)
	}
}

func TestCorrectSetsPass(t *testing.T) {
	for name, d := range map[string]design{"add-wins": addsWin, "remove-wins": removesWin, "lww": lastWriterWins} {
		durable := []checkers.Claim{checkers.NoLostWrites, checkers.NoLostElements, checkers.NoPhantoms, checkers.NoDuplicates}
		if name == "add-wins" {
			durable = append(durable, checkers.AddWins)
		}
		sessions := append(slices.Clone(durable), checkers.ReadYourWrites, checkers.MonotonicReads)

		t.Run(name+" with clients that move", func(t *testing.T) {
			simulation{design: d, moves: true}.requireHeld(t, durable...)
		})
		t.Run(name+" with clients that stay", func(t *testing.T) {
			simulation{design: d}.requireHeld(t, sessions...)
		})
	}
}

func TestSynchronousSetKeepsEveryClaim(t *testing.T) {
	simulation{design: addsWin, synchronous: true, moves: true}.requireHeld(t,
		checkers.Linearizable, checkers.FreshReads, checkers.BoundedStaleness, checkers.NoResurrections, checkers.AddWins,
		checkers.ReadYourWrites, checkers.MonotonicReads, checkers.NoLostWrites, checkers.NoLostElements)
}

// The search must not try the subsets of the updates that timed out and never took effect.
func TestLongConcurrentHistoryIsLinearizable(t *testing.T) {
	in := simulation{design: lastWriterWins, synchronous: true, drops: true}.run(1, 2000)
	ops := in.History.Ops
	next := make(map[int32]int64)
	for i := len(ops) - 1; i >= 0; i-- {
		if call, ok := next[ops[i].Process]; ok {
			ops[i].Return = min(call-1, ops[i].Call+8*tick)
		}
		next[ops[i].Process] = ops[i].Call
	}

	r := checkers.Check(in, []checkers.Claim{checkers.Linearizable}, checkers.Budget{Work: 200_000}, options)[0]
	require.Equal(t, checkers.Held, r.Verdict, r.Reason)
	t.Log(r.Work, "configurations")
}

func TestFaultySetsAreFound(t *testing.T) {
	for name, test := range map[string]struct {
		simulation
		claim checkers.Claim
	}{
		"a remove drops a concurrent add": {simulation{design: lastArrivalWins}, checkers.AddWins},
		"removes win":                     {simulation{design: removesWin}, checkers.AddWins},
		"the last writer wins":            {simulation{design: lastWriterWins}, checkers.AddWins},
		"removes are lost":                {simulation{design: ignoresRemoves}, checkers.NoLostWrites},
		"removes are invisible":           {simulation{design: ignoresRemoves}, checkers.ReadYourWrites},
		"sessions move without a token":   {simulation{design: addsWin, moves: true}, checkers.MonotonicReads},
		"a partition outlasts the bound":  {simulation{design: addsWin}, checkers.BoundedStaleness},
		"replicas lag":                    {simulation{design: addsWin}, checkers.NoResurrections},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Greater(t, test.verdicts(t, test.claim)[test.claim][checkers.Broken], runs/2)
		})
	}
}
