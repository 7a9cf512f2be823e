//go:build linux

package citest

import (
	"go/build"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

const root = "../../../.."

// recorder replaces step.sh. It prints the go commands of every step after their test size, and can start no program.
const recorder = `PATH=/nonexistent only=(all) ASSAY_TEST_SIZE=
exec 3>&1 >/dev/null
go() { (IFS=$'\t'; echo "${ASSAY_TEST_SIZE:-quick}$IFS$*" >&3); }
.ci/vm() { go test "$@"; }
.ci/bare() { "$@"; }
env() { while [[ $1 == *=* ]]; do [[ $1 != ASSAY_TEST_SIZE=* ]] || local "$1"; shift; done; "$@"; }
date() { echo 1; }
step() { shift; ("$@"); }
end() { exit 0; }
`

// A testCommand is a go test command of a tier.
type testCommand struct {
	size, module   string
	packages, tags []string
	run            *regexp.Regexp
}

func commandsOf(t *testing.T, tier string) (all []testCommand) {
	need.Program(t, "bash")
	dir := t.TempDir()
	script, err := os.ReadFile(filepath.Join(root, ".ci", tier))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, tier), script, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "step.sh"), []byte(recorder), 0o644))
	bash := exec.CommandContext(t.Context(), "bash", tier)
	bash.Dir = dir
	out, err := bash.Output()
	require.NoError(t, err)
	for line := range strings.Lines(string(out)) {
		args := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune("\t=\n", r) })
		if slices.Contains(args, "test") {
			all = append(all, parseTestCommand(args))
		}
	}
	return all
}

func parseTestCommand(args []string) testCommand {
	c := testCommand{size: args[0], module: ".", run: regexp.MustCompile("")}
	for i, arg := range args {
		switch {
		case arg == "-C":
			c.module = args[i+1]
		case arg == "-tags" || arg == "-t":
			c.tags = strings.Split(args[i+1], ",")
		case arg == "-run" || arg == "-test.run":
			topLevel, _, _ := strings.Cut(args[i+1], "/")
			c.run = regexp.MustCompile(topLevel)
		case strings.HasPrefix(arg, "."):
			c.packages = append(c.packages, path.Join(c.module, arg))
		}
	}
	return c
}

// runs reports whether the command runs a test. File is relative to the repository.
func (c testCommand) runs(file, test string) bool {
	dir := path.Dir(file)
	selects := func(pattern string) bool {
		prefix, recursive := strings.CutSuffix(pattern, "...")
		return pattern == dir || recursive && strings.HasPrefix(file, prefix)
	}
	if !slices.ContainsFunc(c.packages, selects) || !c.run.MatchString(test) || moduleOf(dir) != c.module {
		return false
	}
	return slices.ContainsFunc([]string{"amd64", "arm64"}, func(arch string) bool {
		ctx := build.Default
		ctx.BuildTags, ctx.GOARCH = c.tags, arch
		built, _ := ctx.MatchFile(filepath.Join(root, dir), path.Base(file))
		return built
	})
}

func moduleOf(dir string) string {
	if _, err := os.Stat(filepath.Join(root, dir, "go.mod")); err == nil || dir == "." {
		return dir
	}
	return moduleOf(path.Dir(dir))
}

// A skipped long test must not look like a step that passed.
func TestTiersRunLongTests(t *testing.T) {
	require.True(t, slices.ContainsFunc(commandsOf(t, "run"), func(c testCommand) bool {
		return c.size == "long" && slices.Contains(c.packages, "...") && slices.Contains(c.tags, "chaos")
	}))
	for _, tier := range []string{"run", "nightly", "release"} {
		for _, c := range commandsOf(t, tier) {
			if c.run.String() != "" {
				require.NotEqual(t, "quick", c.size, "%s selects %s of %s", tier, c.run, c.packages)
			}
		}
	}
}

func commandsOfAllTiers(t *testing.T) []testCommand {
	return slices.Concat(commandsOf(t, "run"), commandsOf(t, "nightly"), commandsOf(t, "release"))
}

type declaredTest struct{ file, name string }

func declaredTests(t *testing.T) (tests []declaredTest) {
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)\(\w+ \*testing\.T\)`)
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "testdata" || d.Name() == ".git") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := os.ReadFile(filepath.Join(root, file))
		for _, m := range declaration.FindAllStringSubmatch(string(source), -1) {
			tests = append(tests, declaredTest{file, m[1]})
		}
		return err
	}))
	require.Greater(t, len(tests), 1000)
	return tests
}

func TestSomeTierRunsEveryTest(t *testing.T) {
	commands := commandsOfAllTiers(t)
	for _, test := range declaredTests(t) {
		if !slices.ContainsFunc(commands, func(c testCommand) bool { return c.runs(test.file, test.name) }) {
			t.Errorf("no script in .ci runs %s of %s", test.name, test.file)
		}
	}
}

// alternatives expands a pattern such as ^Test(A|B)$ to one pattern for each name.
func alternatives(pattern string) (all []string) {
	prefix, rest, _ := strings.Cut(pattern, "(")
	names, suffix, _ := strings.Cut(rest, ")")
	for name := range strings.SplitSeq(names, "|") {
		all = append(all, prefix+name+suffix)
	}
	return all
}

func TestSelectedTestsExist(t *testing.T) {
	tests := declaredTests(t)
	for _, c := range commandsOfAllTiers(t) {
		for _, pattern := range alternatives(c.run.String()) {
			if pattern == "" || pattern == "^$" {
				continue
			}
			c.run = regexp.MustCompile(pattern)
			if !slices.ContainsFunc(tests, func(test declaredTest) bool { return c.runs(test.file, test.name) }) {
				t.Errorf("a script in .ci selects %s, which matches no test in %v", pattern, c.packages)
			}
		}
	}
}
