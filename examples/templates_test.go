package examples

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestSubjectFilesLoad(t *testing.T) {
	templates, err := Templates.ReadDir(".")
	require.NoError(t, err)
	require.NotEmpty(t, templates)
	for _, dir := range templates {
		files, err := filepath.Glob(dir.Name() + "/*.yaml")
		require.NoError(t, err)
		for _, file := range files {
			if filepath.Base(file) == accepted.File {
				entries, err := accepted.Read(file)
				require.NoError(t, err)
				require.NotEmpty(t, entries, file)
				continue
			}
			require.NotEmpty(t, subjectfile.Must(t, file).Settings, file)
		}
	}
}

func TestPostgresFileIsShort(t *testing.T) {
	text, err := os.ReadFile("postgres/assay.yaml")
	require.NoError(t, err)
	require.LessOrEqual(t, len(regexp.MustCompile(`(?m)^ *[^ #\n]`).FindAll(text, -1)), 40)
}
