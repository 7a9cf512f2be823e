package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

func TestCommandsLoadTheSubjectFile(t *testing.T) {
	of := *sut.Subject()
	of.Files, of.File, of.Path, of.Beside = map[string][]byte{"db.yaml": nil}, "db.yaml", "conf/db.yaml", true
	require.NoError(t, of.Validate())
	s := experiment.Default(&of, "sim")
	s.Setting = "abd"
	s.SetDuration(100 * time.Millisecond)
	require.Equal(t, []string{"assay", "run", "-f", "conf/db.yaml", "--world"}, s.Command()[:5])

	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir, Replay: []string{"go", "test"}, InGoTest: true})
	require.NoError(t, err)
	require.Equal(t, "db.yaml", out.Record().SubjectFile)
	require.Equal(t, []string{"assay", "run", "-f", dir.SubjectPath("db.yaml")}, out.Record().Standalone[:4])
	require.FileExists(t, dir.SubjectPath("db.yaml"))

	of.Files["../outside"] = nil
	require.ErrorContains(t, of.Validate(), `"../outside": use a relative name`)
}
