package subjectfile

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACopyFindsTheOriginalFiles(t *testing.T) {
	path := write(t, "assay.yaml", "", "server", "")
	original, err := newFolder(path, nil)
	require.NoError(t, err)
	var visible []string
	for name, content := range original.copies() {
		if !strings.HasPrefix(name, ".") {
			visible = append(visible, name, string(content))
		}
	}
	for name, files := range map[string][]string{
		"without hidden files": visible,
		"earlier release":      {"assay.yaml", "", ".origin", filepath.Dir(path) + "\n"},
	} {
		copied, err := newFolder(write(t, files...), nil)
		require.NoError(t, err)
		server, err := copied.locate("server")
		require.NoError(t, err, name)
		require.Equal(t, filepath.Join(filepath.Dir(path), "server"), server)
	}
}
