package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

func TestHuntInShards(t *testing.T) {
	testsize.Long(t)
	t.Chdir(t.TempDir())
	assay := func(line string) error { return call(t, two(t), strings.Fields(line+" -q")...) }
	const small = "hunt --setting majority-lww --nemesis clock --nodes 3 --duration 1s --rate 300 --seeds 4 --block 2 --shrink-time 0 "
	broken := status{results.ExitBroken}
	t.Setenv(indexVariable, "1")
	require.ErrorContains(t, assay(small), "give the number of shards with --shards")
	require.Equal(t, broken, assay(small+"--out shards --shards 2"))
	require.Equal(t, broken, assay(small+"--out shards --shard 0/2"))
	require.NoDirExists(t, "shards/known")
	t.Setenv(indexVariable, "")
	require.Equal(t, broken, assay("merge shards --out merged --shrink-time 0"))
	require.DirExists(t, "merged/known")

	const name = "/sim-majority-lww-1/"
	r, err := hunt.Load("merged" + name)
	require.NoError(t, err)
	require.Equal(t, broken, assay("replay merged"+name+string(r.Violations()[0].Claim)))
	page, err := os.ReadFile("merged" + name + "index.html")
	require.NoError(t, err)
	link := string(r.Violations()[0].Claim) + "/index.html"
	require.Contains(t, string(page), `href="`+link+`"`)
	require.FileExists(t, "merged"+name+link)
	require.Contains(t, string(page), "<span>replay</span>")
	require.Equal(t, broken, assay(strings.Join(r.Args, " ")+" --out whole --shrink-time 0"))
	whole, _ := os.ReadFile("whole" + name + "hunt.json")
	merged, _ := os.ReadFile("merged" + name + "hunt.json")
	require.Equal(t, string(whole), string(merged))

	r.Assay.Hash = "another"
	require.NoError(t, r.Save("whole"+name))
	stderr, err := os.Create("stderr")
	require.NoError(t, err)
	defer func(was *os.File) { os.Stderr = was }(os.Stderr)
	defer stderr.Close()
	os.Stderr = stderr
	require.Equal(t, broken, assay("merge whole --out again --shrink-time 0"))
	said, _ := os.ReadFile("stderr")
	require.Contains(t, string(said), "(program another), and this is")
}

func TestHuntRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, says := range map[string]string{
		"hunt --setting adb":          "unknown setting",
		"hunt --nemesis kil":          "unknown fault",
		"hunt --seeds 5 --for 1s":     "and not both",
		"hunt --shard 2/2":            "shards count from 0",
		"hunt --shard 2":              "write 0/8",
		"hunt --shard 0/2 --seeds 10": "without work",
		"merge .":                     "no report",
		"bisect .":                    "--good",
	} {
		require.ErrorContains(t, call(t, two(t), strings.Fields(line)...), says, line)
	}
}

func TestHuntSavesAFailureWhenItIsFound(t *testing.T) {
	subjects := two(t).Subjects
	h := &huntFlags{Config: hunt.Usual(subjects[0], experiment.Sim),
		findings: findings{subjects: subjects, out: t.TempDir(), asJSON: true, shrink: time.Hour}}
	h.Base.Setting, h.Base.Nemesis, h.Base.Rate, h.Seeds = "majority-lww", "clock", 300, 4
	h.Base.SetDuration(time.Second)
	say := newTeller(t.Context(), os.Stderr, true)
	defer say.end()
	h.saveAsFound(say)
	r, err := hunt.Run(t.Context(), h.Config)
	require.NoError(t, err)

	dir := h.record.dir.Path() // as a kill would leave it
	require.FileExists(t, filepath.Join(dir, string(campaign.HuntMarker)))
	left, err := hunt.Load(dir)
	require.NoError(t, err)
	require.Equal(t, results.ExitBroken, left.ExitStatus())
	unshrunk, _ := hunt.Cases(h.knownDir())
	require.Len(t, unshrunk, 1)

	require.NoError(t, h.save(t.Context(), r))
	require.NoFileExists(t, filepath.Join(dir, string(campaign.HuntMarker)))
	shrunk, _ := hunt.Cases(h.knownDir())
	require.Len(t, shrunk, 1)
	require.NotEqual(t, unshrunk, shrunk)
}
