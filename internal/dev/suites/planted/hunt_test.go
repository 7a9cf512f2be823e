package planted

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/results"
)

// breaks is a claim that a hunt has to find broken.
type breaks struct {
	claim   checkers.Claim
	setting string
	// flags are for what the hunt does not draw by itself: a workload, a world, faults that damage
	// disks. They must not lead it to the bug.
	flags string
}

func (b breaks) String() string {
	return strings.TrimSuffix(fmt.Sprintf("`%s` of `%s` with `%s`", b.claim, b.setting, b.flags), " with ``")
}

func (b breaks) catch(t *testing.T, overlay string) finding {
	known := t.TempDir()
	buggy := b.hunter(t, overlay)
	report, r := buggy.hunt(t, known, "--seeds", strconv.Itoa(*seeds))
	total := report.Total()
	require.NotEmpty(t, total.Failures, "not found:\n%s", report.Text(100))
	first := total.Failures[0]
	require.Equal(t, b.claim, first.Claim, "this does not count: %s", &first)
	require.Equal(t, results.ExitBroken, r.status, r.stderr)
	t.Logf("%.1f CPU s, under %s: %s", r.cpu.Seconds(), cmp.Or(first.Test.Plan.Nemesis, "no fault"), &first)

	// Guidance takes other ways without the bug, so the run that failed is repeated too.
	b.requireClean(t, known, total.Runs)

	found := finding{cpu: r.cpu, seeds: total.Runs}
	if *shrink > 0 {
		found.small = buggy.shrink(t, known)
	}
	return found
}

// requireClean has a hunt without the bug run the one case in known, and so many seeds.
func (b breaks) requireClean(t *testing.T, known string, seeds int) {
	t.Helper()
	clean, _ := b.hunter(t, "").hunt(t, known, "--seeds", strconv.Itoa(seeds))
	require.Len(t, clean.Known, 1, "the run that failed was not repeated")
	require.Empty(t, clean.Total().Failures, "it fails without the bug too")
	require.Equal(t, seeds, clean.Total().Runs)
}

// hunter is the command assay, with a bug or without.
type hunter struct {
	breaks
	program, overlay string
}

func (b breaks) hunter(t testing.TB, overlay string) hunter {
	dir := t.TempDir()
	if overlay == "" { // one for all bugs: the go command leaves it alone once it is there
		unchanged.Lock()
		defer unchanged.Unlock()
		dir = unchanged.dir
	}
	return hunter{b, build(t, dir, overlay, "./cmd/assay", "build"), overlay}
}

// unchanged is where the command without a bug is built.
var unchanged struct {
	sync.Mutex
	dir string
}

// hunt runs the failures in known first, and adds the one that it finds.
func (h hunter) hunt(t testing.TB, known string, more ...string) (*hunt.Report, ran) {
	t.Helper()
	args := []string{"hunt", "--setting", h.setting, "--claims", string(h.claim), "--promised",
		"--jobs", "1", "--json", "--shrink-time", "0", "--known", known, "--out", t.TempDir()}
	r := run(t, root, h.overlay, h.program, slices.Concat(args, strings.Fields(h.flags), more)...)
	report := new(hunt.Report)
	require.NoError(t, json.Unmarshal([]byte(r.stdout), report), r.stderr)
	return report, r
}

// shrink makes the known failure small.
func (h hunter) shrink(t *testing.T, known string) *story {
	out := t.TempDir()
	report, r := h.hunt(t, known, "--shrink-time", shrink.String(), "--out", out)
	small, err := results.Load(filepath.Join(out, report.Name(), string(h.claim)))
	require.NoError(t, err, r.stderr)
	i := slices.IndexFunc(small.Verdicts.Results, func(r checkers.Result) bool { return r.Claim == h.claim })
	verdict := small.Verdicts.Results[i]
	require.Equal(t, checkers.Broken, verdict.Verdict)

	// Shrinking goes wherever the claim is broken, also to a false alarm.
	cases := t.TempDir()
	_, err = hunt.WriteCase(cases, small.Test)
	require.NoError(t, err)
	h.requireClean(t, cases, 1)
	return &story{told: len(verdict.Minimal), ops: len(small.History.Ops), faults: len(small.History.Faults)}
}
