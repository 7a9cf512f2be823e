package gotest

import (
	"cmp"
	"os"

	"github.com/assay-chaos/assay/internal/run/trial"
)

// saveFailedStart saves the logs of a start that failed, even if nobody asked for run directories.
// It returns their directory, or "" if there was nothing to save.
func (k *test) saveFailedStart(runErr error) string {
	k.Helper()
	if !trial.UnsavedStart(runErr) {
		return ""
	}
	path, err := trial.SaveFailedStart(runErr, cmp.Or(k.runsRoot(), os.TempDir()))
	if err != nil {
		k.Errorf("assay: the logs of the nodes cannot be saved: %v: choose another place with -assay.out", ofFile(err))
	}
	return path
}

// runsRoot returns where the flags put run directories; "" if they ask for none.
func (k *test) runsRoot() string {
	if k.flags.out == "" && k.flags.artifacts() {
		return k.ArtifactDir()
	}
	return k.flags.out
}
