package cli

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The error of a failed start ends with the log of a node.
func TestNodeLogsAreEscaped(t *testing.T) {
	const (
		log  = "its log ends:\n\x1b[31mfatal\x00\r\n::error::x\n##[error]y"
		want = "its log ends:\n\uFFFD[31mfatal\uFFFD\n\\::error::x\n##\\[error]y\n"
	)
	t.Setenv("NO_COLOR", "1")
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	defer file.Close()
	stderr := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = stderr }()

	complain(errors.New(log))
	newTeller(t.Context(), file, false).line("%s", log)
	require.NoError(t, show(file, log+"\n"))

	got, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	require.Equal(t, "assay: "+want+want+want, string(got))
}
