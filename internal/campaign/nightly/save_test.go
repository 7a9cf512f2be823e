package nightly

import (
	"errors"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestRewrittenListLeavesTheCommitClean(t *testing.T) {
	need.Program(t, "git")
	t.Chdir(t.TempDir())
	list := "results/" + campaign.ListFile
	require.NoError(t, os.Mkdir("results", 0o755))
	require.NoError(t, os.WriteFile(list, nil, 0o644))
	require.NoError(t, os.WriteFile("server.go", nil, 0o644))
	gitOutput("", "init")
	gitOutput("", "add", ".")
	gitOutput("", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--no-gpg-sign", "-m", "Add a store")

	require.NoError(t, os.WriteFile(list, []byte("{}"), 0o644))
	require.Regexp(t, `^[0-9a-f]{12}$`, commitOf(new(subject.Subject)))

	require.NoError(t, os.WriteFile("server.go", []byte("package main"), 0o644))
	t.Chdir("results")
	require.Regexp(t, `^[0-9a-f]{12}-dirty$`, commitOf(new(subject.Subject)))
}

func TestUnsavedRepetitionNamesItsError(t *testing.T) {
	f := Failure{Reason: "A read was stale."}
	f.Test.Failures = []failure.Kind{{Claim: checkers.Linearizable}}

	run := planner.Run{Spec: experiment.Default(sut.Subject(), experiment.Sim)}
	r := run.Classify(t.Context(), nil, errors.New("no space left on device"))
	f.describe(&r)
	require.Equal(t, "The run could not be repeated and saved (no space left on device). A read was stale.", f.Sentence())
}
