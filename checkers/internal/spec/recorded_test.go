package spec

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
)

func importAll(t *testing.T, pattern string) (all []checkers.Input) {
	files, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		h, err := exchange.ImportFile(file)
		require.NoError(t, err)
		all = append(all, checkers.Input{History: h})
	}
	return all
}

func TestLawsHoldForRecordedHistories(t *testing.T) {
	zero := history.Value(0)
	for pattern, options := range map[string]checkers.Options{
		"etcd/*":      {FailedCAS: verdict.ObserveFailedCAS},
		"knossos/*/*": {Initial: &zero, NilRead: verdict.NilAny},
		"kv/*":        {},
	} {
		for _, in := range importAll(t, "../../../harness/history/testdata/"+pattern) {
			f := family{options: options}
			f.options.Model = checkers.ModelOf(in.History)
			if f.options.Model == checkers.ModelTxn {
				f.options.Model = checkers.ModelMultiRegister
			}
			claims := f.judgeOptions().Judgeable(in)
			require.Contains(t, claims, checkers.Linearizable)
			checkLaws(t, &f, claims, in, lawBudget)
		}
	}
}

// Porcupine's module has Jepsen's logs of etcd, in which five values are written again and again.
func TestStaleReadsOfEtcd(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	require.NoError(t, err)
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "test_data/jepsen/etcd_*.log"))
	require.NoError(t, err)
	verdicts := map[checkers.Verdict]int{}
	for _, file := range files {
		if filepath.Base(file) == "etcd_095.log" { // it has no operations
			continue
		}
		in := importAll(t, file)[0]
		r := checkers.FreshReadsWith(checkers.Options{})(in, checkers.Budget{})
		require.Equal(t, registers{ops: in.History.Ops, initial: history.Nil}.stale(), r.Verdict == checkers.Broken, file)
		verdicts[r.Verdict]++
	}
	require.Equal(t, map[checkers.Verdict]int{checkers.Broken: 47, checkers.Held: 55}, verdicts)
}
