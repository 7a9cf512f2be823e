package matrix

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// No two rows have one name, whatever is asked for, and none is there twice.
func TestRowsHaveNamesOfTheirOwn(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Config)
		rows   int
	}{
		"a grid on two sizes":          {func(c *Config) { c.Grid, c.Nodes = 3, []int{3, 5} }, 18},
		"three replicas on two sizes":  {func(c *Config) { c.Base.N, c.Nodes = 3, []int{3, 5} }, 2},
		"two sizes":                    {func(c *Config) { c.Nodes = []int{3, 5} }, 2},
		"a size twice":                 {func(c *Config) { c.Nodes = []int{3, 3} }, 1},
		"a setting twice":              {func(c *Config) { c.Settings = []string{"abd", "abd"} }, 1},
		"one that makes room for more": {func(c *Config) { c.Grid, c.Nodes, c.Settings = 3, []int{3, 5}, []string{"sloppy-majority"} }, 9},
	} {
		cfg := Config{Base: Base(sut.Subject()), Settings: []string{"majority-query-tag"}, Claims: []checkers.Claim{checkers.Linearizable}}
		c.change(&cfg)
		rows, err := cfg.rows()
		require.NoError(t, err, name)
		require.Len(t, rows, c.rows, name)
		labels, files := map[string]bool{}, map[string]bool{}
		for _, r := range rows {
			require.False(t, labels[r.label] || files[r.file], "%s: %s", name, r.label)
			labels[r.label], files[r.file] = true, true
		}
	}
}

// A setting that never syncs feels no slow disk: that cell is left out, and said to be. Where
// no other feels it there is no column either.
func TestFaultThatASettingCannotFeel(t *testing.T) {
	mixes, err := ParseMixes("none,disk:slow")
	require.NoError(t, err)
	c := Config{Base: Base(sut.Subject()), Settings: []string{"abd-nofsync", "abd"}, Nodes: []int{3, 5}, Mixes: mixes, Runs: 1, Insist: true, Claims: []checkers.Claim{checkers.NoLostWrites}}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(m.Title, "omitted: abd-nofsync under disk:slow"), m.Title)
	require.Equal(t, results.AsExpected, m.Rows[0].Cells[0].State())
	require.Equal(t, results.NotTried, m.Rows[0].Cells[1].State())
	require.Equal(t, results.ExitHeld, m.ExitStatus())

	c.Settings, c.Nodes = []string{"abd-nofsync"}, []int{1}
	m, err = Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, []string{"none"}, m.Columns)
	require.Contains(t, m.Title, "(1 node, 3 s each, seed 0; omitted: disk:slow, which applies to no setting)")
	require.Len(t, m.Rows[0].Cells, 1)

	c.Mixes = mixes[1:]
	_, err = Run(t.Context(), c)
	require.ErrorContains(t, err, "setting abd-nofsync never syncs")
}

// A setting that promises nothing has a row beside others, or if claims are named.
func TestSettingThatPromisesNothing(t *testing.T) {
	store := sut.New(sut.Profiles()[0])
	about := &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "fast", System: store, Promises: []subject.Promise{}}, {Name: "safe", System: store}}}
	c := Config{Base: Base(about), Settings: about.Names()}
	rows, err := c.rows()
	require.NoError(t, err)
	require.Len(t, rows, 2)
	c.Claims = []checkers.Claim{checkers.Linearizable}
	rows, err = c.rows()
	require.NoError(t, err)
	require.Len(t, rows, 2)
	require.NoError(t, rows[0].spec.Validate())
	c.Claims, c.Settings = nil, c.Settings[:1]
	_, err = c.rows()
	require.ErrorContains(t, err, "choose claims with --claims")
}
