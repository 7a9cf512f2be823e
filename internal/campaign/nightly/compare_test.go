package nightly

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

func marked(a, b *Summary) (rows []string) {
	for _, part := range Compare(a, b).Parts {
		for _, r := range part.Rows {
			if r.Changed {
				rows = append(rows, strings.TrimSpace(strings.Join(r.Cells, " | ")))
			}
		}
	}
	return rows
}

func stageOf(name string, labels ...string) *Stage {
	st := &Stage{Name: name}
	for _, label := range labels {
		st.Cells = append(st.Cells, &Cell{Name: label, Runs: 1, Promises: 1})
	}
	return st
}

func TestCompareIgnoresLabelsAndSpeed(t *testing.T) {
	slow := &Summary{Stages: []*Stage{
		stageOf("sim", "abd 3/2/2 under no faults"), stageOf("matrix", "abd under none"),
		stageOf("hunt", "abd under drawn faults"),
	}}
	fast := &Summary{Stages: []*Stage{
		stageOf("sim", "any label", "abd 5/3/3 under pause"), stageOf("known", "abd 1/1/1 under kill"),
	}}
	cell := fast.Stages[0].Cells[0]
	cell.Scope = Scope{Setting: "abd", N: 3, R: 2, W: 2}
	require.Empty(t, marked(slow, fast))

	cell.Broken, cell.Why = 1, "because"
	slow.Stages = append(slow.Stages, stageOf("docker", "raft under kill"))
	require.Equal(t, []string{
		"verdict | held | broken", "sim: abd 3/2/2 under no fault | held | broken | because",
		"docker | held | not run |", "raft | held | not run |",
	}, marked(slow, fast))
}

func TestCompareMatchesFailuresByKey(t *testing.T) {
	brokenUnder := func(faults ...string) *night {
		n := newNight(config(t))
		for _, mix := range []string{"kill", "pause", "clock"} {
			verdict := checkers.Held
			if slices.Contains(faults, mix) {
				verdict = checkers.Broken
			}
			record(n, abd(mix), outcome(verdict, checkers.Linearizable))
		}
		return n
	}
	a, b := brokenUnder("kill"), brokenUnder("pause", "clock")
	require.Empty(t, marked(a.report(), b.report()))
	record(b, abd("kill"), crash("nil map"))
	rows := marked(a.report(), b.report())
	require.Len(t, rows, 1)
	require.Contains(t, rows[0], "not seen | 1 run | no-crash: panic: nil map")
}

// sampled returns a summary of 60 cells whose runs have the given availability.
func sampled(runs int, share func(Scope) float64) *Summary {
	st := &Stage{Name: "sim"}
	for i := range 60 {
		c := st.cell(Scope{Setting: fmt.Sprint("s", i/3), Faults: []string{"", "kill", "pause"}[i%3]})
		c.Runs, c.Promises = runs, runs
		for range runs {
			x := share(c.Scope)
			c.Availability.add(Availability{1, x, x * x})
		}
	}
	return &Summary{Stages: []*Stage{st}}
}

func TestCompareMarksAFallInAvailability(t *testing.T) {
	for _, runs := range []int{2, 100} {
		before := sampled(runs, func(Scope) float64 { return 0.95 })
		after := sampled(runs, func(s Scope) float64 {
			if s == (Scope{Setting: "s1", Faults: "kill"}) {
				return 0.55
			}
			return 0.93
		})
		require.Equal(t, []string{"sim: s1 under kill | 95.00 % | 55.00 %"}, marked(before, after))
	}
	single := func(x float64) *Summary {
		st := stageOf("docker", "abd under kill")
		st.Cells[0].Availability = Availability{1, x, x * x}
		return &Summary{Stages: []*Stage{st}}
	}
	require.Contains(t, marked(single(0.95), single(0.55)), "docker: abd under kill | 95.00 % | 55.00 %")
	require.Empty(t, marked(single(0.95), single(0.8)))
	require.Empty(t, marked(single(0.79), single(0.43)), "two seeds of write-one-read-all in containers")
}

func TestCompareIgnoresNoiseInAvailability(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	noisy := func(Scope) float64 { return 1 - 0.6*random.Float64() }
	for runs := 1; runs <= 30; runs++ {
		require.Empty(t, marked(sampled(runs, noisy), sampled(runs, noisy)), "%d runs per cell", runs)
	}
}

func TestAvailabilityCoversTheFaultPhase(t *testing.T) {
	h := &history.History{
		Phases: []history.Phase{{Name: history.PhaseFaults, Start: 10, End: 20}},
		Ops: []history.Op{
			{Call: 5, Outcome: history.OK}, {Call: 10, Outcome: history.OK},
			{Call: 15, Outcome: history.Info}, {Call: 20, Outcome: history.OK},
		},
	}
	require.Equal(t, Availability{1, 0.5, 0.25}, availabilityOf(h))
}

func TestLoadRefusesOtherFiles(t *testing.T) {
	dir := t.TempDir()
	_, err := Load(dir)
	require.ErrorContains(t, err, "is not the directory of a nightly run")
	require.NoError(t, os.WriteFile(filepath.Join(dir, summaryFile), []byte(`{"schema":1,"stages":[null]}`), 0o644))
	_, err = Load(dir)
	require.ErrorContains(t, err, "damaged")
}

func FuzzReleasedLabel(f *testing.F) {
	for _, label := range []string{"sloppy 3/2/2 on 5 nodes under kill,pause", "failover on 3 under none", "\xff\n"} {
		f.Add(label)
	}
	f.Fuzz(func(t *testing.T, label string) {
		setting := (&Cell{Name: label}).scope().Setting
		require.True(t, strings.HasPrefix(label, setting))
		require.NotContains(t, setting, under)
	})
}

func TestCompareExplainsUnknownVerdict(t *testing.T) {
	incomplete := &Summary{}
	incomplete.Doubts = []string{"there was no time for caspaxos"}
	parts := Compare(&Summary{}, incomplete).Parts
	require.Equal(t, []string{"second", "there was no time for caspaxos"}, parts[len(parts)-1].Rows[0].Cells)
}
