package hunt

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

var serverBlocks = []program.Block{{Function: "kv.put", Line: 1}, {Function: "kv.restore", Line: 9}, {Function: "kv.evict", Line: 20}}

// serverRun returns a run of servers that executed the first block and some others, and logged some lines.
func serverRun(s experiment.Spec, blocks []int, lines ...string) *observation {
	o := &observation{test: Record(s), ops: 1}
	o.Cover = &program.Cover{Blocks: serverBlocks, Counts: []uint64{1, 0, 0}}
	for _, b := range blocks {
		o.Cover.Counts[b] = 1
	}
	for _, line := range lines {
		o.behaviours = append(o.behaviours, ofLog+line)
	}
	return o
}

// countAll makes the runs a block.
func countAll(h *hunter, first int, runs ...*observation) {
	b := &block{hunter: h, first: first, seen: newContrast()}
	for i, o := range runs {
		o.Number = first + i
		o.Cell = b.cell(false)
		b.ledger.Add(o.Run)
		b.count(o)
	}
	b.seen.sign(b.tally.Failures)
	h.report.endBlock()
}

func ordinaryRuns(specs []experiment.Spec) (runs []*observation) {
	for _, s := range specs {
		runs = append(runs, serverRun(s, nil, "elected"))
	}
	return runs
}

func TestSavedCorpusIsMerged(t *testing.T) {
	testsize.Long(t)
	corpusDir := t.TempDir()
	var shards []*Report
	for i := range 2 {
		h, specs := serverHunt(t, func(c *Config) { c.Seeds, c.Block, c.Shard, c.Corpus = 24, 12, Shard{i, 2}, corpusDir })
		countAll(h, 12*i, ordinaryRuns(specs[:12])...)
		require.Empty(t, h.report.corpus.Blocks)
		h.report.corpus.Blocks[12*i] = []savedRun{{Test: Record(specs[i])}} // as an earlier release left it
		dir := t.TempDir()
		require.NoError(t, h.report.Save(dir))
		r, err := Load(dir)
		require.NoError(t, err)
		shards = append(shards, r)
	}
	file, err := merged(t, shards...).SaveCorpus(corpusDir)
	require.NoError(t, err)

	saved, err := readCorpus(file)
	require.NoError(t, err)
	require.Len(t, saved.runs(), 2)
	shards[1].Inherited = &Inherited{Runs: 2}
	_, err = Merge(shards...)
	require.ErrorContains(t, err, "different corpora")

	require.NoError(t, os.WriteFile(file, []byte(`{"schema":1,"blocks":{"0":[{"test":{"nodes":3},"behaviours":{"log:a":0}}]}}`), 0o644))
	_, err = readCorpus(file)
	require.ErrorContains(t, err, filepath.Base(file))
}

// releasedCorpus has the field landmarks, which only earlier releases write.
const releasedCorpus = `{"schema":1,"blocks":{"0":[{"test":{"nodes":3,"nemesis":"kill"},
	"behaviours":{"log:a":1},"landmarks":{"log:a":{"node":1,"at_ns":5}}}]}}`

func TestCorpusOfAnEarlierReleaseIsRead(t *testing.T) {
	saved, err := parseCorpus("corpus.json", []byte(releasedCorpus))
	require.NoError(t, err)
	require.Len(t, saved.runs(), 1)
}

func FuzzCorpus(f *testing.F) {
	f.Add([]byte(releasedCorpus))
	f.Fuzz(func(t *testing.T, text []byte) {
		saved, err := parseCorpus("corpus.json", text)
		if err != nil {
			require.ErrorContains(t, err, "corpus.json")
			return
		}
		for _, r := range saved.runs() {
			require.NoError(t, r.check())
		}
	})
}

func TestFailuresAreGroupedByWhatOnlyTheyDid(t *testing.T) {
	testsize.Long(t)
	h, specs := serverHunt(t, func(c *Config) { c.Seeds, c.KeepGoing = 20, true })
	failing := func(claim checkers.Claim, cause string, blocks []int, lines ...string) *observation {
		o := serverRun(specs[0], blocks, append(lines, "elected")...)
		o.failure = &Failure{Claim: claim, Cause: cause, Reason: "a reason", Runs: 1, Test: o.test}
		return o
	}
	runs := append([]*observation{
		failing(checkers.Linearizable, "stale-read", []int{1}, "skipped snapshot", "slow disk"),
		failing(checkers.Recovers, "stall", []int{2}, "slow disk"),
		failing(checkers.Converges, "diverged", []int{1}, "skipped snapshot"),
		failing(checkers.NoCrash, "crash: nil map", []int{2}),
		failing(checkers.NoCrash, "crash: short log", []int{2}),
		serverRun(specs[0], nil, "slow disk"), // a later run that holds clears a suspect
	}, ordinaryRuns(specs)...)
	countAll(h, 0, runs...)
	require.Equal(t, []Group{
		{[]int{0, 2}, []string{"log:skipped snapshot", "code:kv.restore"}},
		{[]int{1, 3}, []string{"code:kv.evict"}},
		{[]int{4}, []string{"code:kv.evict"}},
	}, h.report.Groups())
	require.Contains(t, h.report.Text(1000), "BROKEN: linearizable in run 1: a reason\nProbably the same cause: converges in run 3: a reason\n"+
		`These 2 runs, and no run that held, logged "skipped snapshot" and executed a branch of kv.restore.`)

	few, _ := serverHunt(t, func(c *Config) { c.Seeds, c.KeepGoing = 1, true })
	countAll(few, 0, failing(checkers.Linearizable, "stale-read", []int{1}), failing(checkers.Converges, "diverged", []int{1}))
	require.Len(t, few.report.Groups(), 2, "without runs that held, all code is suspect")
}

func TestScenarioMeetsEachWorkloadInTurn(t *testing.T) {
	_, specs := serverHunt(t, func(c *Config) { c.Seeds, c.Scenarios = 4, "repeated-kills" })
	require.ElementsMatch(t, []string{"", "txn-append"}, []string{specs[0].Workload, specs[1].Workload})
	require.Equal(t, specs[0].Workload, specs[2].Workload)
}

func TestSingleNodeScenariosApplyToAFixedSingleNode(t *testing.T) {
	testsize.Long(t)
	for nodes, applies := range map[int]bool{1: true, 3: false} {
		h, _ := serverHunt(t, func(c *Config) { c.Seeds, c.Base.Nodes, c.Pinned = 1, nodes, []string{"nodes"} })
		require.Equal(t, applies, slices.Contains(h.report.opening(), "single-node"))
	}
}

func TestFaultAtANamedSiteIsRequestedApartFromItsKind(t *testing.T) {
	testsize.Long(t)
	h, _ := serverHunt(t, func(c *Config) { c.Seeds, c.Base.Nemesis = 1, "kill,kill:site=after-rename/misspelt" })
	require.Equal(t, []string{"kill", "kill:site=after-rename/misspelt"}, h.report.Faults)
}

func TestRandomRunsOfServersHaveEveryKindInTurn(t *testing.T) {
	h, specs := serverHunt(t, func(c *Config) { c.Seeds, c.Scenarios = 15, "random" })
	require.Subset(t, h.report.Pool, []string{"disk:eio", "disk:hang", "power:reorder", "kill:stop", "resource:files"})

	var kinds []string
	for _, s := range specs {
		list, err := s.FaultList()
		require.NoError(t, err)
		for _, f := range list {
			kinds = append(kinds, f.Kind)
		}
	}
	for _, f := range h.plan.Main().Faults() {
		require.False(t, f.Traits().Any(harness.Corrupts|harness.IgnoresSyncs), f)
		require.True(t, f.Reconfigures() || slices.Contains(kinds, f.Kind), f)
	}
}

// testServer is the store that package program is tested with. Its clients are in its own program.
type testServer struct{ program.System }

func (testServer) Name() string { return "kv" }
func (testServer) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/harness/program/testdata/kv"}
}
func (s testServer) Clients() program.Program { return s.Program() }
func (testServer) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data"}
}
