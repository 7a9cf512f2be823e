package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// pagePath matches the path of a page from the repository's root, which may follow any number of "../".
// It does not match the end of a longer path or of a URL.
var pagePath = regexp.MustCompile(`(?:^|[^\w/.-])(?:\.\./)*(docs/[\w/-]+\.(?:md|svg)|[A-Z]+\.md)\b`)

func pagePaths(text string) (paths []string) {
	for _, m := range pagePath.FindAllStringSubmatch(text, -1) {
		paths = append(paths, m[1])
	}
	return paths
}

func isSource(path string) bool {
	return slices.Contains([]string{".go", ".md", ".sh", ".yml", ".yaml"}, filepath.Ext(path)) ||
		filepath.Base(path) == "Dockerfile" || strings.HasPrefix(pageName(path), ".ci/")
}

// Messages, comments and scripts must name only pages that exist.
func TestSourcesNamePagesThatExist(t *testing.T) {
	var checked int
	require.NoError(t, walk(func(path string) error {
		if !isSource(path) || pageName(path) == "docs/references_test.go" {
			return nil
		}
		text, err := os.ReadFile(path)
		for line := range strings.Lines(string(text)) {
			if !strings.Contains(line, ".md") && !strings.Contains(line, ".svg") {
				continue // much faster than the regular expression
			}
			for _, page := range pagePaths(line) {
				checked++
				if _, err := os.Stat(filepath.Join("..", page)); err != nil {
					t.Errorf("%s names %s, which does not exist", pageName(path), page)
				}
			}
		}
		return err
	}))
	require.NotZero(t, checked)
}

func TestPagePaths(t *testing.T) {
	text := `see docs/how-to/a.md, "../../docs/b.svg" and OLD.md; not https://x.org/docs/c.md, x/README.md or summary.md`
	require.Equal(t, []string{"docs/how-to/a.md", "docs/b.svg", "OLD.md"}, pagePaths(text))
}
