package planner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// server returns a request for a simulated server with three limits, and a cluster that may grow.
func server(t *testing.T) Request {
	reference, err := sut.Subject().Setting("caspaxos")
	require.NoError(t, err)
	system := reference.Default().System

	s, _ := campaign.Defaults(&subject.Subject{
		Name: "server",
		Options: []subject.Option{
			{Name: "n", Values: []string{"100", "9", "50"}},
			{Name: "t", Values: []string{"1s", "20ms"}},
			{Name: "size", Values: []string{"1MiB", "4KiB"}},
		},
		Settings: []subject.Setting{{
			Name: "only", System: system, Nodes: 3, MinNodes: 3, Survives: func(n int) int { return (n - 1) / 2 },
			Configure: func(subject.Configuration) (harness.System, error) { return system, nil },
			Promises:  []subject.Promise{{Claim: checkers.Linearizable}, {Claim: checkers.Recovers}},
		}},
	}, experiment.Program)
	s.Setting, s.Nemesis, s.Seed = "only", "partition,kill,power,pause", 1
	return Request{Spec: s, AnyFault: true, DefaultFaults: "all"}
}

// explored returns the sequence of a hunt with some scenarios, or with all.
func explored(t *testing.T, scenarios ...*catalogue.Entry) *Sequence {
	r := server(t)
	r.Scenarios = scenarios
	if scenarios == nil {
		r.Scenarios = slices.Concat(catalogue.Later(experiment.Program), catalogue.FirstRound(experiment.Program))
	}

	q, err := Explore(r)
	require.NoError(t, err)
	return q
}

func own(t *testing.T, text string) *catalogue.Entry {
	all, err := catalogue.Parse([]byte(text), nemesis.Parse)
	require.NoError(t, err)
	return all[0]
}

// drawn returns the n-th run of a sequence whose probes have shown some abilities.
func drawn(t *testing.T, q *Sequence, n int, can Abilities) experiment.Spec {
	run, err := q.draw(q.at(n), can.known)
	require.NoError(t, err)
	return run.Spec
}

func TestEveryScenarioHasEachTurnOnce(t *testing.T) {
	q := explored(t)
	turns := map[string]int{}
	for n := range len(q.opening) + 3*len(q.round) {
		slot := q.at(n)
		require.Equal(t, turns[slot.scenario.Name], slot.turn)
		turns[slot.scenario.Name]++
	}

	for _, x := range q.Scenarios {
		require.Equal(t, x.Unfit == nil, turns[x.Name] >= 3, "%s: %v", x.Name, x.Unfit)
	}
	require.Greater(t, turns["failed-writes"], turns["repeated-requests"], "it has a sixth of the operations")
}

func TestLaterRoundsOfATestDrawOnlyWhatIsDeclared(t *testing.T) {
	r := server(t)
	for _, run := range NewSequence(r).Round(0, Abilities{}) {
		require.Equal(t, 3, run.Spec.Nodes)
		require.Equal(t, run.Entry.Options, run.Spec.With != "")
	}

	options, sizes := map[string]bool{}, map[int]bool{}
	for _, run := range NewSequence(r).Round(1, Abilities{}) {
		require.True(t, run.Entry.Aimed())
		require.Equal(t, run.Spec.With != "", strings.Contains(run.Flags, "--with "))
		options[run.Spec.With] = true
		sizes[run.Spec.Nodes] = true
	}
	require.True(t, options["n=9,t=20ms,size=4KiB"], "all limits are at their lowest together")
	require.True(t, options[""])
	require.Equal(t, map[int]bool{3: true, 5: true}, sizes)

	r.Spec.Subject.Settings[0].MinNodes = 0
	r.Spec.With = "n=50"
	for _, run := range NewSequence(r).Round(1, Abilities{}) {
		require.Equal(t, []any{"n=50", 3}, []any{run.Spec.With, run.Spec.Nodes})
	}
}

func TestEpisodesAreStretchedAndRepeated(t *testing.T) {
	q := explored(t, own(t, `{name: a, faults: [partition:one:n0@0s-2s, kill:same@2s-3s, pause:n1@1s],
		load: {duration: 8s, rate: 30, burst: 4}, repeat: 2, failover: 1s}`))

	s := drawn(t, q, 0, Abilities{failover: 1500 * time.Millisecond})
	require.Equal(t, "partition:one:n0@0s-4s,kill:same@4s-6s,pause:n1@2s,partition:one:n0@10s-14s,kill:same@14s-16s", s.Nemesis)
	require.Equal(t, 20*time.Second, s.During)
	require.Equal(t, 15.0, s.Rate)
	require.Equal(t, 8, s.Burst)
}

func TestStallBoundFollowsTheFailoverUnlessItIsGiven(t *testing.T) {
	q := explored(t, own(t, `{name: a, faults: ["disk:hang:one:files={class}@1x"], frozen: true}`))
	can := Abilities{failover: time.Second, fileClasses: []string{"*.wal"}}

	s := drawn(t, q, 0, can)
	require.Contains(t, s.Nemesis, "files=*.wal")
	require.Equal(t, 10*time.Second, s.RecoverWithin)
	require.Equal(t, harness.DefaultRecoverWithin, s.Settle)
	require.NotContains(t, s.Claimed(), checkers.Recovers)

	q.Main().Spec.RecoverWithin = 30 * time.Second
	require.Equal(t, 30*time.Second, drawn(t, q, 0, can).RecoverWithin)
}

func TestFailoverEndsWithTheFirstWriteThatFollowsTheFault(t *testing.T) {
	h := &history.History{
		Faults: []history.Fault{{Start: 10, End: 100, Effect: history.Proof{OK: true}}},
		Ops: []history.Op{
			{Call: 9, Return: 11, F: history.Write, Outcome: history.OK},
			{Call: 12, Return: 13, F: history.Read, Outcome: history.OK},
			{Call: 14, Return: 30, F: history.Write, Outcome: history.Info},
			{Call: 90, Return: 101, F: history.Write, Outcome: history.OK},
		},
	}
	require.Zero(t, failoverIn(h))

	h.Ops = append(h.Ops, history.Op{Call: 40, Return: 45, F: history.Write, Outcome: history.OK})
	require.EqualValues(t, 35, failoverIn(h))
}

func TestFileClasses(t *testing.T) {
	for file, want := range map[string]string{
		"/d/000000000000000a-00000000000000ff.wal": "*.wal", "/d/1.blk": "*.blk", "/d/snap.3.45": "snap.*",
		"/d/MANIFEST-000004": "MANIFEST-*", "/d/db": "db", "/d/a,b": "",
	} {
		require.Equal(t, want, classOf(file))
	}

	require.Equal(t, []string{"*.wal", "db", "*.wal"}, classesInTurn([]harness.Site{
		{Name: "after-write/d/N.wal", Count: 3}, {Name: "after-write/d/db", Count: 9}, {Name: "after-create/d/lock"},
	}))
}
