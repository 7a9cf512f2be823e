//go:build nightly

package main

import (
	"flag"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	api "github.com/assay-chaos/assay" // The tests of this package have a function named assay.
	"github.com/assay-chaos/assay/examples"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// TestTemplatesPassFirstRound runs the default test, with all of its aimed runs, on what init writes. It takes every
// template that does not build its server from a Go package, so a new one fails until its server is installed.
func TestTemplatesPassFirstRound(t *testing.T) {
	defaultFlag(t, "assay.world", "local")
	defaultFlag(t, "assay.for", "1s") // Without a budget, a test in real time omits most of the round.
	enterWithAcceptedFailures(t)

	templates, err := examples.Templates.ReadDir(".")
	require.NoError(t, err)

	for _, template := range templates {
		name := template.Name()
		text, err := fs.ReadFile(examples.Templates, name+"/"+subjectfile.DefaultName)
		require.NoError(t, err)
		if goPackage.Match(text) {
			continue
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel() // A run mostly waits.

			dir := t.TempDir()
			require.NoError(t, initFrom(io.Discard, thisMachine(t.Context()), name, dir))
			api.Test(t, subjectfile.Must(t, filepath.Join(dir, subjectfile.DefaultName)), "")
		})
	}
}

// enterWithAcceptedFailures changes to a directory that has the accepted failures of all templates, because parallel
// tests share their working directory. Each entry names its subject.
func enterWithAcceptedFailures(t *testing.T) {
	lists, err := fs.Glob(examples.Templates, "*/"+accepted.File)
	require.NoError(t, err)

	var all []byte
	for _, list := range lists {
		entries, err := examples.Templates.ReadFile(list)
		require.NoError(t, err)
		all = append(all, entries...)
	}

	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(accepted.File, all, 0o666))
}

// defaultFlag sets a flag of go test for the duration of a test, unless the command line has set it.
func defaultFlag(t *testing.T, name, value string) {
	f := flag.Lookup(name)
	if f.Value.String() != f.DefValue {
		return
	}

	require.NoError(t, f.Value.Set(value))
	t.Cleanup(func() { require.NoError(t, f.Value.Set(f.DefValue)) })
}
