package planted

import (
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// These tests measure the search itself. They take minutes for each bug, so choose some with -run.
var measure = flag.Bool("search", false, "measure guidance and bounds on the store's bugs")

// hunted runs a test for each bug that is hunted in the world of state machines.
func hunted(t *testing.T, test func(t *testing.T, b breaks, overlay string)) {
	if !*measure {
		t.Skip("it measures for hours: ask for it with -search")
	}
	for _, r := range catalogue() {
		if b, ok := r.by.(breaks); ok && b != realNodes {
			t.Run(r.name, func(t *testing.T) {
				t.Parallel()
				test(t, b, overlay(t, r.edits))
			})
		}
	}
}

const (
	repetitions = 20
	hard        = 200 // a bug for which the swarm alone needs more runs, in the median
	patience    = 500 // runs of a repetition
	apart       = 100_000
)

// TestGuidance tells after how many runs hunts find a bug, with guidance and without. A hard one
// has to be found twice as soon with it. Some are not: see BENCH.md.
func TestGuidance(t *testing.T) {
	hunted(t, func(t *testing.T, b breaks, overlay string) {
		h := b.hunter(t, overlay)
		alone, told := h.medianRuns(t, 50, "--unguided")
		if alone <= hard {
			t.Logf("not hard: %s runs without guidance", told)
			return
		}
		runs, guided := h.medianRuns(t, patience)
		t.Logf("hard: %s runs without guidance, %s with it", told, guided)
		require.LessOrEqual(t, 2*runs, alone, "guidance is not shown to halve the runs")
	})
}

// medianRuns returns how many runs a hunt needs to find the bug: the upper median of the repetitions.
// They go on side by side, a step at a time, until that is known. Only unguided runs can be cut into
// steps, since each rests on nothing but its seed.
func (h hunter) medianRuns(t *testing.T, step int, flags ...string) (runs int, told string) {
	var needed []int
	var found [repetitions]bool
	for done := 0; done < patience; done += step {
		for i := range found {
			seeds := step
			if len(needed) > repetitions/2 { // what takes longer does not move the median
				seeds = min(step, needed[repetitions/2]-done)
			}
			if found[i] {
				continue
			}
			r, _ := h.hunt(t, t.TempDir(), slices.Concat(flags, []string{"--seed", strconv.Itoa((i+1)*apart + done), "--seeds", strconv.Itoa(seeds)})...)
			if total := r.Total(); total.Failures != nil {
				require.Equal(t, h.claim, total.Failures[0].Claim)
				found[i], needed = true, append(needed, done+total.Runs)
				slices.Sort(needed)
			}
		}
		if len(needed) > repetitions/2 {
			return needed[repetitions/2], strconv.Itoa(needed[repetitions/2])
		}
	}
	return patience + 1, fmt.Sprintf("more than %d (%d of %d found it)", patience, len(needed), repetitions)
}

// TestBounds has the hunt's own test of its bounds run with a bug in the store.
func TestBounds(t *testing.T) {
	hunted(t, func(t *testing.T, b breaks, overlay string) {
		if b.flags != "" {
			t.Skip("the usual swarm does not find it")
		}
		const pkg = "results/hunt"
		program := build(t, t.TempDir(), overlay, "./"+pkg, "test", "-c", "-vet=off")
		r := run(t, filepath.Join(root, pkg), overlay, program, "-test.v", "-test.run", "^TestBoundsAreRight$", "-setting", b.setting, "-claim", string(b.claim))
		require.Zero(t, r.status, r.stdout)
		t.Log(r.stdout)
	})
}
