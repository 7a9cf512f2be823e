package docs

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestCommandsPrintWhatThePagesShow(t *testing.T) {
	bin := built(t)
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	for _, page := range pages(t) {
		t.Run(pageName(page), func(t *testing.T) {
			t.Parallel()
			all := readBlocks(t, page)
			s := session{t: t, bin: bin, root: root, expensive: *update || testsize.Full()}
			if slices.ContainsFunc(all, func(b block) bool { return b.option("file") != "" }) {
				if !s.expensive {
					t.Skipf("builds a module: set %s=full", testsize.Variable)
				}
				s.module = t.TempDir()
			}
			var want, got string
			for _, b := range all {
				want += b.fence + b.body
				got += b.fence + s.run(b)
			}
			if s.module != "" && number.ReplaceAllString(want, "N") == number.ReplaceAllString(got, "N") {
				return
			}
			if *update && got != want {
				require.NoError(t, os.WriteFile(page, []byte(got), 0o644))
				return
			}
			require.Equal(t, want, got, "the page is out of date: go test ./docs -update")
		})
	}
}

var (
	// number matches what may differ in the output of a module: go test prints elapsed times, and the
	// figures and hashes of a run in the program world depend on the build.
	number = regexp.MustCompile(`\b(?:[0-9a-f]{6}){1,2}\b|\d[\d,.]*( [nµm]?s\b)?`)
	// buildProgress matches the go command's list of dependencies, and the progress lines of assay.
	// Both depend on the state of the caches.
	buildProgress = regexp.MustCompile(`(?m)^(go: (downloading|finding|found|added|upgraded) | +[a-z]+\.go:\d+: | +assay: \[).*\n`)
)

// A session runs the blocks of one page.
type session struct {
	t         *testing.T
	bin, root string
	module    string // the directory of the page's module, if it has one
	expensive bool
}

// run executes a block, and returns the body that the page should show.
func (s session) run(b block) string {
	if name := b.option("file"); name != "" {
		path := filepath.Join(s.module, name)
		var old []byte
		if b.language() == "diff" {
			var err error
			old, err = os.ReadFile(path)
			require.NoError(s.t, err)
		}
		require.NoError(s.t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(s.t, os.WriteFile(path, []byte(b.apply(s.t, string(old))), 0o644))
	}
	needsCluster := strings.HasPrefix(b.fence, "```console cluster")
	if b.language() != "console" || needsCluster || !s.expensive && strings.Contains(b.body, "$ assay matrix ") {
		return b.body
	}
	var body string
	dir, status := s.directory(), 0
	for line := range strings.Lines(b.body) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			var out string
			out, status = s.shell(strings.TrimSpace(command), dir, status)
			if omit := b.option("omit"); omit != "" {
				out = regexp.MustCompile(omit).ReplaceAllString(out, "…\n")
			}
			if show := b.option("show"); show != "" {
				out = keepMatches(out, regexp.MustCompile(show))
			}
			body += line + out
		}
	}
	return body
}

// keepMatches returns the matches of a pattern, with "…" in place of any other text that is not blank.
func keepMatches(text string, pattern *regexp.Regexp) string {
	abridge := func(gap string) string {
		if strings.TrimSpace(gap) == "" {
			return gap
		}
		return "…\n"
	}

	var kept strings.Builder
	end := 0
	for _, match := range pattern.FindAllStringIndex(text, -1) {
		kept.WriteString(abridge(text[end:match[0]]))
		kept.WriteString(text[match[0]:match[1]])
		end = match[1]
	}
	return kept.String() + abridge(text[end:])
}

func TestKeepMatches(t *testing.T) {
	numbers := regexp.MustCompile(`(?m)^\d\n`)
	require.Equal(t, "…\n1\n\n2\n…\n3\n…\n", keepMatches("a\n1\n\n2\nb\nc\n3\nd\n", numbers))
	require.Empty(t, keepMatches("", numbers))
}

// A line that README left out could contradict those that it shows, and nobody would review it.
func TestReadmeShowsWholeOutputs(t *testing.T) {
	for _, b := range readBlocks(t, "../README.md") {
		require.Empty(t, b.option("omit"), b.fence)
		require.Empty(t, b.option("show"), b.fence)
	}
}

// This test follows TestCommandsPrintWhatThePagesShow, so that -update copies the new output.
func TestCopiedStepsAreCurrent(t *testing.T) {
	for _, page := range pages(t) {
		var want, got string
		for _, b := range readBlocks(t, page) {
			want += b.fence + b.body
			if source := b.option("steps"); source != "" {
				b.body = lastSteps(t, filepath.Join("..", source))
			}
			got += b.fence + b.body
		}

		if *update && got != want {
			require.NoError(t, os.WriteFile(page, []byte(got), 0o644))
			continue
		}
		require.Equal(t, want, got, "%s is out of date: go test ./docs -run CopiedSteps -update", pageName(page))
	}
}

// lastSteps returns the last counterexample that a page shows, without the indentation of its heading.
func lastSteps(t *testing.T, page string) string {
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	headings := regexp.MustCompile(`(?m)^( *)Why \S+ is broken.*\n`).FindAllSubmatchIndex(text, -1)
	require.NotEmpty(t, headings, "%s shows no counterexample", pageName(page))

	last := headings[len(headings)-1]
	indent := string(text[last[2]:last[3]])
	steps := string(text[last[3]:last[1]])
	for line := range strings.Lines(string(text[last[1]:])) {
		if !strings.HasPrefix(line, indent+" ") {
			break
		}
		steps += line[len(indent):]
	}
	return steps
}

// directory returns where a console block runs. A fresh directory has the repository's sample histories.
func (s session) directory() string {
	if s.module != "" {
		return s.module
	}
	dir := s.t.TempDir()
	for _, name := range []string{"harness", "docs"} {
		require.NoError(s.t, os.Symlink(filepath.Join(s.root, name), filepath.Join(dir, name)))
	}
	return dir
}

// shell runs a command, in which $? is the status of the previous one.
func (s session) shell(command, dir string, previous int) (out string, status int) {
	// A page's module replaces assay with a checkout. The real path lets it share the build cache.
	command = strings.ReplaceAll(command, "=../assay", "='"+s.root+"'")
	cmd := exec.Command("sh", "-c", "(exit "+strconv.Itoa(previous)+"); "+command)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "PATH="+s.bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	text, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); !errors.As(err, &exit) {
		require.NoError(s.t, err, command)
	}
	var b strings.Builder
	for line := range strings.Lines(buildProgress.ReplaceAllString(string(text), "")) {
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return b.String(), cmd.ProcessState.ExitCode()
}
