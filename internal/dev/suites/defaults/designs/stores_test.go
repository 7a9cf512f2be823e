package designs

import (
	"cmp"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/suites/defaults/internal/child"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// TestOtherStore tests the correct Raft store, or the subject file that a parent test names.
func TestOtherStore(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, subjectfile.Must(t, cmp.Or(os.Getenv(child.Env), "../testdata/raft/assay.yaml")), "register")
}

func TestDefaultTestFindsTheRaftBugs(t *testing.T) {
	testsize.Long(t)
	sample := []string{"deposed-leader-reads", "no-quorum-check"}
	for _, bug := range testsize.Pick(sample, child.Bugs(t, "../testdata/raft/README.md", 10)) {
		t.Run(bug, func(t *testing.T) {
			broken, output := child.Test(t, "TestOtherStore", "BUG="+bug)
			require.NotEmpty(t, broken, output)
		})
	}
}

func TestRedirectsHideNoRaftBug(t *testing.T) {
	testsize.Long(t)
	broken, output := child.Test(t, "TestOtherStore", "REDIRECT=true")
	require.Empty(t, broken, output)

	// Only a forwarded request is ever repeated, so that bug cannot occur.
	bugs := slices.DeleteFunc(child.Bugs(t, "../testdata/raft/README.md", 10), func(bug string) bool {
		return bug == "sessions-not-in-snapshot"
	})
	for _, bug := range testsize.Pick([]string{"deposed-leader-reads"}, bugs) {
		t.Run(bug, func(t *testing.T) {
			broken, output := child.Test(t, "TestOtherStore", "REDIRECT=true", "BUG="+bug)
			require.NotEmpty(t, broken, output)
		})
	}
}

// These stores escape faults that have fixed times and nodes.
func TestDefaultTestFollowsTheStore(t *testing.T) {
	testsize.Long(t)
	stores := []string{"slow-election", "torn", "matrix"}
	for _, store := range testsize.Pick(stores[:1], stores) {
		t.Run(store, func(t *testing.T) {
			broken, output := child.Test(t, "TestOtherStore", child.Env+"=../testdata/misses/"+store+".yaml")
			require.NotEmpty(t, broken, output)
		})
	}
}

func TestDeclaredDeleteMustRemoveTheValue(t *testing.T) {
	testsize.Long(t)
	broken, output := child.Test(t, "TestOtherStore", child.Env+"=../testdata/declared-delete.yaml", "BUG=delete-reads")
	require.Equal(t, "linearizable", broken, output)
}

func TestDefaultTestFindsTheReusedLog(t *testing.T) {
	if !testsize.Full() {
		t.Skip("needs ASSAY_TEST_SIZE=full; package defaults shows the bug with a single run")
	}
	broken, output := child.Test(t, "TestOtherStore", child.Env+"=../testdata/habits/fail-stop.yaml")
	require.NotEmpty(t, broken, output)
}
