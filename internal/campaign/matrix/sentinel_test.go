package matrix_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

var measure = flag.Int("measure", 0, "measure with so many more runs a cell how often runs break what theory expects to be broken, and add them to store/theory/rates.txt")

const (
	ratesFile = "../../../store/theory/rates.txt"
	// firstSeed is that of the first measured run: no default and no night has it.
	firstSeed = 7_000_000
)

// The rates are measured by
//
//	go test ./internal/campaign/matrix -run TestMeasureRates -measure 100 -timeout 0
//
// which adds to what the file has. Whoever changes what runs do empties it before.
func TestMeasureRates(t *testing.T) {
	if *measure == 0 {
		t.Skip("measures only when asked to with -measure")
	}
	base := matrix.Config{Base: matrix.Base(sut.Subject()), Mixes: matrix.Mixes(experiment.Sim), Claims: checkers.UsualClaims(), Runs: *measure}
	settings, grid := base, base
	settings.Nodes = []int{3, 5}
	for _, p := range sut.Profiles() {
		settings.Settings = append(settings.Settings, p.Name)
	}
	grid.Settings, grid.Grid = []string{"majority-query-tag"}, 3

	lines := []string{
		"# How often runs broke what theory expects to be broken: broken/runs.",
		"# Made by: go test ./internal/campaign/matrix -run TestMeasureRates -measure 100 -timeout 0",
	}
	seen := map[string]bool{}
	for _, c := range []matrix.Config{settings, grid} {
		rates, err := matrix.Measure(t.Context(), c, firstSeed)
		require.NoError(t, err)
		for _, r := range rates {
			if !seen[r.Key] {
				seen[r.Key] = true
				lines = append(lines, fmt.Sprintf("%s | %d/%d", r.Key, r.Broken, r.Runs))
			}
		}
	}
	require.NoError(t, os.WriteFile(ratesFile, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
}
