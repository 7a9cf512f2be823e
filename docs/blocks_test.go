package docs

import (
	"go/format"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A block is a fenced code block, or the text between two of them.
type block struct {
	fence string // the opening line; "" for text
	body  string
}

// blocks splits a page. The closing fence of a code block begins the text that follows it.
func blocks(page string) []block {
	all := []block{{}}
	for line := range strings.Lines(page) {
		switch last := &all[len(all)-1]; {
		case !strings.HasPrefix(line, "```"):
			last.body += line
		case last.fence == "":
			all = append(all, block{fence: line})
		default:
			all = append(all, block{body: line})
		}
	}
	return all
}

func (b block) language() string {
	language, _, _ := strings.Cut(strings.Trim(b.fence, "`\n"), " ")
	return language
}

// option returns the rest of the info string after "name=", or "" if there is no such option.
func (b block) option(name string) string {
	_, value, _ := strings.Cut(b.fence, " "+name+"=")
	return strings.TrimSpace(value)
}

// apply returns the content of the block's file, given its content before the block.
func (b block) apply(t *testing.T, content string) string {
	if b.language() != "diff" {
		return b.body
	}
	var before, after string
	for line := range strings.Lines(b.body) {
		text := line
		if line != "\n" {
			text = line[1:]
		}
		if line[0] != '+' {
			before += text
		}
		if line[0] != '-' {
			after += text
		}
	}
	require.Equal(t, 1, strings.Count(content, before), "%s must match in one place:\n%s", b.option("file"), before)
	return strings.Replace(content, before, after, 1)
}

func readBlocks(t *testing.T, page string) []block {
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	return blocks(string(text))
}

// Modules are built only at the full test size. This test checks their syntax and diffs at every size.
func TestFilesAreFormattedGo(t *testing.T) {
	for _, page := range pages(t) {
		files := map[string]string{}
		for _, b := range readBlocks(t, page) {
			if name := b.option("file"); filepath.Ext(name) == ".go" {
				files[name] = b.apply(t, files[name])
				formatted, err := format.Source([]byte(files[name]))
				require.NoError(t, err, "%s in %s", name, pageName(page))
				require.Equal(t, string(formatted), files[name], "%s in %s", name, pageName(page))
			}
		}
	}
}

// code returns a line without its indentation and trailing comment.
func code(line string) string {
	line, _, _ = strings.Cut(line, " // ")
	return strings.TrimSpace(line)
}

// codeLines returns the lines of a file, or of the Go files in a directory.
func codeLines(t *testing.T, path string) map[string]bool {
	files, err := filepath.Glob(filepath.Join(path, "*.go"))
	require.NoError(t, err)
	if files == nil {
		files = []string{path}
	}
	lines := map[string]bool{}
	for _, name := range files {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		for line := range strings.Lines(string(text)) {
			lines[code(line)] = true
		}
	}
	return lines
}

func TestExcerptsMatchTheirSources(t *testing.T) {
	for _, page := range pages(t) {
		for _, b := range readBlocks(t, page) {
			source := b.option("from")
			if source == "" {
				continue
			}
			have := codeLines(t, filepath.Join("..", source))
			for line := range strings.Lines(b.body) {
				found := have[code(line)] || strings.Contains(line, "…")
				if start, cut := strings.CutSuffix(code(line), " …"); cut && b.language() == "text" {
					found = slices.ContainsFunc(slices.Collect(maps.Keys(have)), func(s string) bool { return strings.HasPrefix(s, start) })
				}
				if !found {
					t.Errorf("%s: %s has no line %q", pageName(page), source, line)
				}
			}
		}
	}
}

func TestBlocks(t *testing.T) {
	all := blocks("text\n```diff file=a b.go\n one\n\n-two\n+2\n```\nend\n")
	require.Equal(t, []block{{"", "text\n"}, {"```diff file=a b.go\n", " one\n\n-two\n+2\n"}, {"", "```\nend\n"}}, all)
	require.Equal(t, "a b.go", all[1].option("file"))
	require.Empty(t, all[1].option("from"))
	require.Equal(t, "one\n\n2\nthree\n", all[1].apply(t, "one\n\ntwo\nthree\n"))
}
