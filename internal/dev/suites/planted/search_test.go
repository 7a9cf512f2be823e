package planted

import (
	"flag"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

var calibrate = flag.Bool("search", false, "check the hunt's bounds on the store's bugs, for minutes per bug")

// hunted yields each bug that is hunted in the world of state machines.
func hunted(yield func(*row, breaks) bool) {
	for _, r := range catalogue() {
		if b, ok := r.by.(breaks); ok && b != realNodes && !yield(r, b) {
			return
		}
	}
}

const (
	repetitions = 20
	patience    = 500 // runs of a repetition
	apart       = 100_000
)

// BenchmarkGuidance reports how many runs a hunt needs to find each bug, with guidance and without.
// It takes minutes per bug. The results depend only on the seeds, so use -benchtime 1x.
//
// The runs are the median of the repetitions. A median of patience+1 means "more than patience", and
// the speedup is then only a bound.
func BenchmarkGuidance(b *testing.B) {
	for r, by := range hunted {
		b.Run(r.name, func(b *testing.B) {
			h := by.hunter(b, overlay(b, r.edits))
			var unguided, guided int
			for b.Loop() {
				unguided, guided = h.medianRuns(b, "--unguided"), h.medianRuns(b)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(unguided), "unguided-runs")
			b.ReportMetric(float64(guided), "guided-runs")
			b.ReportMetric(float64(unguided)/float64(guided), "speedup")
		})
	}
}

// medianRuns returns how many runs a hunt needs to find the bug: the upper median of the repetitions.
func (h hunter) medianRuns(t testing.TB, flags ...string) int {
	var needed []int
	for i := range repetitions {
		runs := patience
		if len(needed) > repetitions/2 { // what takes longer does not move the median
			runs = needed[repetitions/2]
		}

		r, _ := h.hunt(t, t.TempDir(), slices.Concat(flags, []string{"--seed", strconv.Itoa((i + 1) * apart), "--seeds", strconv.Itoa(runs)})...)
		if total := r.Total(); total.Failures != nil {
			require.Equal(t, h.claim, total.Failures[0].Claim)
			needed = append(needed, total.Runs)
			slices.Sort(needed)
		}
	}

	if len(needed) > repetitions/2 {
		return needed[repetitions/2]
	}
	t.Logf("only %d of %d hunts with the flags %q found the bug within %d runs", len(needed), repetitions, flags, patience)
	return patience + 1
}

// TestBounds has the hunt's own test of its bounds run with a bug in the store.
func TestBounds(t *testing.T) {
	if !*calibrate {
		t.Skip("it takes hours: select it with -search")
	}
	for bug, b := range hunted {
		t.Run(bug.name, func(t *testing.T) {
			if b.flags != "" {
				t.Skip("the usual hunt does not find it")
			}
			t.Parallel()
			overlay := overlay(t, bug.edits)
			const pkg = "internal/campaign/hunt"
			program := build(t, t.TempDir(), overlay, "./"+pkg, "test", "-c", "-vet=off")
			r := run(t, filepath.Join(root, pkg), overlay, program, "-test.v", "-test.run", "^TestBoundsAreRight$", "-setting", b.setting, "-claim", string(b.claim))
			require.Zero(t, r.status, r.stdout)
			t.Log(r.stdout)
		})
	}
}
