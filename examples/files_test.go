//go:build nightly

package examples

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

// knownResults lists what each subject file must show. The servers come from Debian's packages.
var knownResults = []struct {
	file, flags string
	status      int
	shows       []string // regular expressions that the report must match
}{
	{"postgres/assay.yaml", "--workload txn-append --nemesis partition,power", results.ExitHeld, []string{`strict-serializable +held`}},
}

func TestSubjectFiles(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "assay")
	out, err := exec.Command("go", "build", "-o", binary, "../cmd/assay").CombinedOutput()
	require.NoError(t, err, "%s", out)
	for _, world := range []string{"local", "docker"} {
		for _, known := range knownResults {
			t.Run(world+"/"+strings.ReplaceAll(known.file, "/", "-")+" "+known.flags, func(t *testing.T) {
				t.Parallel() // a run mostly waits
				file, err := filepath.Abs(known.file)
				require.NoError(t, err)
				report := program{binary, t.TempDir()}.call(t, known.status, "run -q --seed 1 -f "+file+" --world "+world+" "+known.flags)
				for _, pattern := range known.shows {
					require.Regexp(t, pattern, report)
				}
			})
		}
	}
}
