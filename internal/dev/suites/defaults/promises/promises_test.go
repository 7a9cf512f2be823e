package promises

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// cell is a cell of the reference matrix.
type cell struct {
	Claim  checkers.Claim `json:"group"`
	Row    string
	Mix    string `json:"column"`
	Broken int
}

func (c cell) String() string {
	return fmt.Sprintf("%s %s %s", c.Claim, strings.ReplaceAll(c.Row, "/", "-"), c.Mix)
}

func brokenCells(t *testing.T) map[string]cell {
	text, err := os.ReadFile("../../../../../results/reference/matrix.json")
	require.NoError(t, err)
	var reference struct{ Cells []cell }
	require.NoError(t, json.Unmarshal(text, &reference))
	all := map[string]cell{}
	for _, c := range reference.Cells {
		if c.Broken > 0 {
			all[c.String()] = c
		}
	}
	return all
}

// promising returns the cell's setting, with its faults as the default, and its claim as the only promise.
func (c cell) promising(t *testing.T) *subject.Subject {
	var name string
	var nodes int
	_, err := fmt.Sscanf(c.Row, "%s %d", &name, &nodes)
	require.NoError(t, err)
	store := *sut.Subject()
	honest, err := store.Setting(name)
	require.NoError(t, err)
	setting := *honest
	setting.Nodes, setting.Nemesis = nodes, strings.ReplaceAll(c.Mix, "+", ",")
	setting.Deploy = func(d subject.Deployment) subject.Deployed {
		deployed := honest.Deploy(d)
		deployed.Claimed, deployed.Measured = []checkers.Claim{c.Claim}, nil
		deployed.Expect = func(claim checkers.Claim) subject.Expectation {
			definition, _ := checkers.Define(claim)
			promised := claim == c.Claim || definition.Always != ""
			return subject.Expectation{Holds: promised, Unsaid: !promised, Reason: "the test says so"}
		}
		return deployed
	}
	store.Settings, store.Grid, store.Variations = []subject.Setting{setting}, "", nil
	return &store
}

func TestFalsePromisesFail(t *testing.T) {
	testsize.Long(t)
	cells := brokenCells(t)
	if name := os.Getenv(child.Env); name != "" {
		assay.Test(t, cells[name].promising(t), "")
		return
	}
	sample := []string{
		"linearizable majority-query-tag 5-3-3 none", "converges read-repair-only 3-1-1 pause",
		"available causal-siblings 3-2-2 none", "no-lost-write abd-nofsync 3-2-2 power",
	}
	for _, name := range testsize.Pick(sample, slices.Sorted(maps.Keys(cells))) {
		require.Contains(t, cells, name)
		claim, store := cells[name].Claim, cells[name].promising(t)
		t.Run(name+"/test", func(t *testing.T) {
			broken, output := child.Test(t, "TestFalsePromisesFail", child.Env+"="+name)
			require.EqualValues(t, claim, broken, output)
		})
		t.Run(name+"/matrix", func(t *testing.T) { requireBroken(t, claim, runMatrix(t, store, claim)) })
		t.Run(name+"/hunt", func(t *testing.T) { requireBroken(t, claim, runHunt(t, store)) })
		t.Run(name+"/nightly", func(t *testing.T) { requireBroken(t, claim, runNightly(t, store)) })
	}
}

func requireBroken(t *testing.T, claim checkers.Claim, l *ledger.Ledger) {
	require.Equal(t, tally.Broken, l.Status(), l.Remarks())
	require.Equal(t, claim, l.Failures.Keys()[0].Claim)
}

// runMatrix ends at the first broken promise.
func runMatrix(t *testing.T, store *subject.Subject, claim checkers.Claim) *ledger.Ledger {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	c := matrix.Config{
		Base: matrix.Base(store), Settings: store.Names(), Claims: []checkers.Claim{claim}, Runs: 16,
		Mixes: []matrix.Mix{matrix.MixOf(store.Settings[0].Nemesis)}, DefaultNodes: true, Aim: true,
		Announce: func(string) { stop() },
	}
	c.Base.Seed = 1
	m, err := matrix.Run(ctx, c)
	require.NotNil(t, m, err)
	return m.Ledger
}

func runHunt(t *testing.T, store *subject.Subject) *ledger.Ledger {
	c := hunt.Usual(store, experiment.Sim)
	c.Base.Setting, c.Base.Promised = store.Settings[0].Name, true
	report, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	return report.Ledger()
}

// runNightly ends at the first failure. Its budget is far more than that takes, so the machine's load does not matter.
func runNightly(t *testing.T, store *subject.Subject) *ledger.Ledger {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	summary, err := nightly.Run(ctx, nightly.Config{
		Subject: store, Settings: store.Names(), Worlds: []string{experiment.Sim}, Dir: t.TempDir(),
		Date: "2026-12-01", Budget: 3 * time.Minute, DockerDuration: time.Minute,
		Found: func(nightly.Failure) { stop() },
	})
	require.NotNil(t, summary, err)
	return summary.Ledger
}
