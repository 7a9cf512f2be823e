package designs

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// TestEventualStore tests each data type of the multi-master store, or the one that a parent test names.
func TestEventualStore(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, subjectfile.Must(t, "../testdata/eventual/assay.yaml"), os.Getenv(child.Env))
}

func TestDefaultTestFindsTheEventualBugs(t *testing.T) {
	testsize.Long(t)
	const readme = "../testdata/eventual/README.md"
	table, err := os.ReadFile(readme)
	require.NoError(t, err)

	for _, bug := range testsize.Pick([]string{"remove-drops-concurrent-add"}, child.Bugs(t, readme, 8)) {
		t.Run(bug, func(t *testing.T) {
			workload := regexp.MustCompile(bug + ` \| (\w+)`).FindSubmatch(table)[1]
			broken, output := child.Test(t, "TestEventualStore", "BUG="+bug, child.Env+"="+string(workload))
			require.NotEmpty(t, broken, output)
		})
	}
}
