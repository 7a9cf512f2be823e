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

func threeQuorums() Config {
	return Config{Base: Base(sut.Subject()), Settings: []string{"majority-query-tag"},
		Quorums: []Quorums{{N: 3, R: 1, W: 1}, {N: 3, R: 2, W: 2}, {N: 5, R: 2, W: 4}},
		Nodes:   []int{3, 5}, DefaultNodes: true,
		Mixes: []Mix{{Name: "none"}}, Claims: []checkers.Claim{checkers.FreshReads}, Runs: 1}
}

// The expected availability follows from the quorums: 3/2/2 serves at two of three nodes, and 5/2/4
// serves at four nodes when split 4|1, and only reads when split 3|2.
func TestQuorums(t *testing.T) {
	c := threeQuorums()
	c.Prices = true
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Len(t, m.Rows, 3)
	var table, page strings.Builder
	require.NoError(t, m.Table(&table, results.TableOptions{}))
	require.Regexp(t, `3/1/1 +no +✗ +100% +[\d./]+ +[1-9]\d% +1\.\d s +0\.\d s\n`, table.String())
	require.Regexp(t, `3/2/2 +yes +✓ +67% +[\d./]+ +0% +0 s +0\.\d s\n`, table.String())
	require.Regexp(t, `5/2/4 +yes +✓ +65% +[\d./]+ +0% +0 s +0\.\d s\n`, table.String())
	require.NoError(t, m.HTML(&page, "."))
	for _, q := range c.Quorums {
		require.Regexp(t, q.String()+`</th><td><div class="reads">`, page.String(), "a label in a chart")
	}
}

func TestQuorumsRefused(t *testing.T) {
	plain := &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: sut.New(sut.Profiles()[0])}}}
	for want, change := range map[string]func(*Config){
		"--quorums and --grid":              func(c *Config) { c.Grid = 3 },
		"omit --n":                          func(c *Config) { c.Base.N = 3 },
		"5/2/4 does not fit on --nodes 3":   func(c *Config) { c.DefaultNodes = false },
		"3/0/1 has R = 0":                   func(c *Config) { c.Quorums[0].R = 0 },
		"--quorums 3/1/1: setting caspaxos": func(c *Config) { c.Settings = []string{"caspaxos"} },
		"omit --quorums":                    func(c *Config) { c.Base, c.Settings = Base(plain), plain.Names() },
	} {
		c := threeQuorums()
		change(&c)
		_, err := Run(t.Context(), c)
		require.ErrorContains(t, err, want)
	}
}

func TestLabelsHaveQuorumsWhereKeysDoNot(t *testing.T) {
	c := threeQuorums()
	c.Quorums, c.Settings, c.Nodes = nil, []string{"abd"}, []int{3}
	rows, err := c.rows()
	require.NoError(t, err)
	m := c.begin(rows, c.cells(rows))
	require.Equal(t, []string{"abd"}, m.Settings)
	require.Equal(t, "abd 3/2/2", m.Label("abd"))
	require.Equal(t, "abd-3-2-2", rows[0].file)
}

func TestVerdictsSurviveAFailedCostMeasurement(t *testing.T) {
	c := threeQuorums()
	c.Quorums, c.Prices, c.Base.MaxOps = c.Quorums[:1], true, 50 // the load ends before the fault starts
	m, err := Run(t.Context(), c)
	require.ErrorContains(t, err, "measuring the cost")
	require.Equal(t, 1, m.Rows[0].Cells[0].Runs)
	require.Nil(t, m.Setups[0].Cost.Served)
}

func TestCostOfAWorkloadWithoutReads(t *testing.T) {
	c := Config{Base: Base(sut.Subject()), Settings: []string{"caspaxos"}, Nodes: []int{3},
		Mixes: []Mix{{Name: "none"}}, Claims: []checkers.Claim{checkers.Linearizable}, Runs: 1, Prices: true}
	c.Base.Workload = "queue"
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	var table strings.Builder
	require.NoError(t, m.Table(&table, results.TableOptions{}))
	require.Regexp(t, `3/2/2 +yes +✓ +[1-6]\d% +\D/[\d.]+`, table.String())

	var page strings.Builder
	require.NoError(t, m.HTML(&page, "."))
	require.Len(t, m.Notes, 1, "the queue is emulated")
	require.Contains(t, table.String(), "emulat")
	require.Contains(t, page.String(), "emulat")
}
