package matrix_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/store/sut"
)

// referenceFile is what the command that it names has printed.
const referenceFile = "../../../results/reference/matrix.json"

type referenceCell struct {
	Group, Row, Column, Expected, Observed, Note string
	Runs, Broken, Unknown, Failed                int
}

type reference struct {
	Command string
	Exit    int
	Cells   []referenceCell
}

func readReference(t *testing.T) (ref reference) {
	text, err := os.ReadFile(referenceFile)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &ref))
	return ref
}

// The committed matrix still agrees: a part of it, made again, is the same. (All
// of it is compared in CI, by .ci/run.)
func TestReference(t *testing.T) {
	testsize.Long(t)
	ref := readReference(t)
	require.Zero(t, ref.Exit, "a promise is broken in the committed matrix")
	want := map[string]referenceCell{}
	rows := map[string]bool{}
	for _, c := range ref.Cells {
		want[c.Group+"/"+c.Row+"/"+c.Column] = c
		name, _, _ := strings.Cut(c.Row, " ")
		rows[name] = true
	}
	for _, p := range sut.Profiles() {
		require.True(t, rows[p.Name], "the setting %s is not in the committed matrix: make it again (%s)", p.Name, ref.Command)
	}

	cfg := matrix.Config{Base: matrix.Base(sut.Subject()), Settings: []string{"majority-lww", "abd", "caspaxos"}, Nodes: []int{3, 5}, Claims: checkers.UsualClaims(), Runs: 16}
	cfg.Settings = testsize.Pick(cfg.Settings[:1], cfg.Settings)
	cfg.Aim, cfg.Insist = true, true
	cfg.Base.Seed = 1
	var err error
	cfg.Mixes, err = matrix.ParseMixes("none,clock")
	require.NoError(t, err)
	m, err := matrix.Run(t.Context(), cfg)
	require.NoError(t, err)
	compared := 0
	for _, row := range m.Rows {
		for j, c := range row.Cells {
			key := row.Group + "/" + row.Name + "/" + m.Columns[j]
			got := referenceCell{row.Group, row.Name, m.Columns[j], c.Expected.String(), c.Observed().String(), c.Note, c.Runs, c.Broken, c.Unknown, c.Failed}
			require.Equal(t, want[key], got, "%s: if it should have changed, make the committed matrix again: %s --save results/reference", key, ref.Command)
			compared++
		}
	}
	require.Equal(t, len(cfg.Settings)*len(cfg.Nodes)*len(cfg.Mixes)*len(checkers.UsualClaims()), compared)
}

// The grid has every R and W, and what theory expects of them.
func TestGrid(t *testing.T) {
	testsize.Long(t)
	cfg := matrix.Config{Base: matrix.Base(sut.Subject()), Settings: []string{"majority-query-tag"}, Grid: 3, Claims: checkers.UsualClaims(), Runs: 1, Prices: true}
	var err error
	cfg.Mixes, err = matrix.ParseMixes("none")
	require.NoError(t, err)
	m, err := matrix.Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Len(t, m.Rows, 9*len(checkers.UsualClaims()))
	require.Equal(t, "majority-query-tag 3/1/1", m.Rows[0].Name)
	require.Equal(t, "majority-query-tag 3/3/3", m.Rows[8].Name)
	require.Len(t, m.Prices.Rows, 9)
	for _, r := range m.Prices.Rows {
		require.Len(t, r.Cells, 4, r.Name)
		require.Positive(t, r.Cells[0].Reads.OK, r.Name)
		require.Positive(t, r.Cells[0].StaleOf, r.Name)
		require.Positive(t, r.Cells[3].Writes.Total(), r.Name)
		for _, c := range r.Cells {
			require.Equal(t, c.Reads.OK, c.StaleOf, "%s: of the reads that were served there and then, and no others", r.Name)
		}
	}
	// The minority side of 3/1/1 serves, that of 3/3/3 does not.
	weak, strong := m.Prices.Rows[0].Cells, m.Prices.Rows[8].Cells
	require.Equal(t, weak[3].Writes.Total(), weak[3].Writes.OK)
	require.Zero(t, strong[3].Writes.OK)
	require.Equal(t, strong[0].Writes.Total(), strong[0].Writes.OK)

	cfg.Settings = []string{"caspaxos"}
	_, err = matrix.Run(t.Context(), cfg)
	require.ErrorContains(t, err, "--grid")
}

func TestReferenceBreaksWhatIsNotPromised(t *testing.T) {
	var uncaught []referenceCell
	for _, c := range readReference(t).Cells {
		if c.Expected == "breaks" && c.Broken == 0 {
			uncaught = append(uncaught, c)
		}
	}
	require.Empty(t, uncaught, "add an aim that breaks these cells, or correct the theory")
}
