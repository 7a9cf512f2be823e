package docs

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// goTestFlags are the flags of go test itself.
var goTestFlags = strings.Fields(`C a args artifacts bench benchmem benchtime blockprofile buildvcs c count cover covermode coverpkg
	coverprofile cpu cpuprofile exec failfast fullpath fuzz fuzzminimizetime fuzztime gcflags json ldflags list memprofile mod modfile
	mutexprofile o outputdir overlay p parallel race run short shuffle skip tags timeout trace trimpath v vet x`)

// selectors are the flags of go test that select functions, with the prefixes of those functions.
var selectors = map[string][]string{"run": {"Test", "Example", "Fuzz"}, "bench": {"Benchmark"}, "fuzz": {"Fuzz"}}

var flagWord = regexp.MustCompile(`^--?([a-zA-Z][\w.-]*)(?:=(.*))?$`)

// flagsIn returns the flags among words, each with its value or the word that follows it.
func flagsIn(words []string) map[string]string {
	flags := map[string]string{}
	for i, word := range words {
		if word == "--" {
			break
		}
		if m := flagWord.FindStringSubmatch(word); m != nil {
			if flags[m[1]] = m[2]; m[2] == "" && i+1 < len(words) {
				flags[m[1]] = words[i+1]
			}
		}
	}
	return flags
}

// A checker finds the flags, commands, packages and tests that a page names but that do not exist.
type checker struct {
	t           *testing.T
	sources     sources
	bin         string
	completions map[string][]string
}

func newChecker(t *testing.T) *checker {
	return &checker{t, parseSources(t), built(t), map[string][]string{}}
}

func (c *checker) command(args []string) *exec.Cmd {
	return exec.Command(filepath.Join(c.bin, "assay"), args...)
}

// complete returns the shell completions of the command assay for the last of args.
func (c *checker) complete(args ...string) []string {
	key := strings.Join(args, " ")
	if _, known := c.completions[key]; !known {
		out, err := c.command(append([]string{"__completeNoDesc"}, args...)).Output()
		require.NoError(c.t, err, key)
		c.completions[key] = slices.DeleteFunc(strings.Fields(string(out)), func(s string) bool { return s[0] == ':' })
	}
	return c.completions[key]
}

// assayFlags returns the flags of a subcommand of assay.
func (c *checker) assayFlags(command ...string) (names []string) {
	return slices.Collect(maps.Keys(flagsIn(c.complete(append(slices.Clone(command), "-")...))))
}

func unknownFlags(words, known []string, of string) (problems []string) {
	for _, name := range slices.Sorted(maps.Keys(flagsIn(words))) {
		if !slices.Contains(known, name) {
			problems = append(problems, fmt.Sprintf("%s has no flag %q", of, name))
		}
	}
	return problems
}

var commandName = regexp.MustCompile(`^[a-z]+$`)

// assay checks the arguments of the command assay, or of an example that has the extra flags.
func (c *checker) assay(args []string, extra ...string) []string {
	var command []string
	if len(args) > 0 && commandName.MatchString(args[0]) {
		if command = args[:1]; !slices.Contains(c.complete(""), args[0]) {
			return []string{fmt.Sprintf("assay has no command %q", args[0])}
		}
		if len(args) > 1 && commandName.MatchString(args[1]) && slices.Contains(c.complete(args[0], ""), args[1]) {
			command = args[:2]
		}
	}
	known := append(c.assayFlags(command...), extra...)
	for name, value := range flagsIn(args) {
		// A hidden flag is not completed, but it is accepted.
		if !slices.Contains(known, name) && c.command(slices.Concat(command, []string{"--help", "--" + name, value})).Run() == nil {
			known = append(known, name)
		}
	}
	return unknownFlags(args, known, strings.Join(append([]string{"assay"}, command...), " "))
}

// program checks the arguments of the main package in dir.
func (c *checker) program(dir string, args []string) []string {
	if c.sources[dir] == nil {
		return []string{"there is no package " + pageName(dir)}
	}
	switch name := pageName(dir); {
	case name == "cmd/assay":
		return c.assay(args)
	case path.Dir(name) == "examples", path.Dir(name) == "bench" && name != "bench/track-record":
		return c.assay(args, "subject") // assay.Main adds that flag if there are several
	}
	known := []string{"h", "help"}
	for _, s := range c.sources.linked(dir, false) {
		known = append(known, s.flags...)
	}
	return unknownFlags(args, known, pageName(dir))
}

// goTest checks the arguments of go test in dir, and returns the packages that they select.
func (c *checker) goTest(dir string, args []string) (packages, problems []string) {
	flags := flagsIn(args)
	for i, arg := range args {
		isSelector := i > 0 && selectors[strings.TrimLeft(args[i-1], "-")] != nil
		if !isSelector && (arg == "." || strings.HasPrefix(arg, "./")) {
			found := c.sources.packages(dir, arg)
			if packages = append(packages, found...); found == nil {
				return nil, []string{"there is no package " + arg}
			}
		}
	}
	if packages == nil {
		packages = []string{dir}
	}
	for _, p := range packages { // each of them receives all flags
		problems = append(problems, unknownFlags(args, append(c.sources.testFlags(p), goTestFlags...), "the test of "+pageName(p))...)
	}
	for name, prefixes := range selectors {
		pattern, _, _ := strings.Cut(flags[name], "/")
		if pattern == "" || pattern == "^$" || pattern == "NAME" {
			continue
		}
		matches, err := regexp.Compile(pattern)
		if err != nil || !slices.ContainsFunc(packages, func(p string) bool { return c.sources.hasTest(p, matches, prefixes) }) {
			problems = append(problems, fmt.Sprintf("-%s %s selects nothing", name, pattern))
		}
	}
	return packages, problems
}

// check returns the problems of a page. The commands of an example's page run in its directory, and
// all others in the root.
func (c *checker) check(page, text string) (problems []string) {
	home := ".."
	if dir := path.Dir(pageName(page)); strings.HasPrefix(dir, "examples") || strings.HasPrefix(dir, "bench/") {
		home = filepath.Dir(page)
	}
	report := func(m mention, found []string) {
		for _, p := range found {
			problems = append(problems, fmt.Sprintf("%s:%d: %s", pageName(page), m.line, p))
		}
	}
	all, tested := mentions(text), []string{home}
	for _, m := range all {
		name, args, dir := m.words[0], m.words[1:], home
		if name == "go" && len(args) > 2 && args[0] == "-C" {
			dir, args = filepath.Join(home, args[1]), args[2:]
		}
		switch name = strings.TrimPrefix(name, "./"); {
		case len(args) == 0:
		case name == "assay" && len(flagsIn(args)) > 0:
			report(m, c.assay(args))
		case name == "assay-node":
			report(m, c.program(filepath.FromSlash("../store/node/assay-node"), args))
		case name == "go" && args[0] == "test":
			packages, found := c.goTest(dir, args[1:])
			tested = append(tested, packages...)
			report(m, found)
		case name == "go" && args[0] == "run" && len(args) > 1 && args[1] == "." && dir == "..": // the reader's own program
			report(m, c.assay(args[2:], "subject"))
		case name == "go" && args[0] == "run" && len(args) > 1 && strings.HasPrefix(args[1], "."):
			report(m, c.program(filepath.Join(dir, args[1]), args[2:]))
		}
	}
	// A flag without a command belongs to assay if it has two dashes or is -f, and otherwise to a test
	// that the page runs. Running text also names the flags of other tools, except in the examples.
	for _, m := range all {
		switch {
		case !flagWord.MatchString(m.words[0]):
		case strings.HasPrefix(m.words[0], "--") && m.listed, m.words[0] == "-f":
			report(m, unknownFlags(m.words, gather(c.complete(""), func(command string) []string { return c.assayFlags(command) }), "assay"))
		case !strings.HasPrefix(m.words[0], "--") && (m.listed || home != ".."):
			report(m, unknownFlags(m.words, append(gather(tested, c.sources.testFlags), goTestFlags...), "go test"))
		}
	}
	return problems
}

func gather(of []string, flags func(string) []string) (all []string) {
	for _, s := range of {
		all = append(all, flags(s)...)
	}
	return all
}

func TestCommandsUseFlagsThatExist(t *testing.T) {
	c := newChecker(t)
	for _, page := range pages(t) {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, problem := range c.check(page, string(text)) {
			t.Error(problem)
		}
	}

	// Each kind of mistake is found.
	for _, tc := range []struct{ page, text, want string }{
		{"", "`assay run --sead 1`", `assay run has no flag "sead"`},
		{"", "`assay serve --seed 1`", `assay serve has no flag "seed"`},
		{"", "`assay walk --seed 1`", `assay has no command "walk"`},
		{"", "`go -C bench/etcd run . run --sead 1`", `assay run has no flag "sead"`},
		{"", "`go -C bench/cmd run ./compare --sead 1`", `bench/cmd/compare has no flag "sead"`},
		{"", "`go run ./nowhere`", "there is no package nowhere"},
		{"", "`go test ./nowhere/...`", "there is no package ./nowhere/..."},
		{"", "`go test ./docs ./nemesis -update`", `the test of nemesis has no flag "update"`},
		{"", "`go test ./docs -bench Mentions`", "-bench Mentions selects nothing"},
		{"", "| flag | meaning |\n| `--sead 1` | |", `assay has no flag "sead"`},
		{"bench/etcd/README.md", "```sh\ngo test -assay.seed 1 -out runs\n```", `the test of bench/etcd has no flag "out"`},
		{"bench/etcd/README.md", "`-seed` draws other faults", `go test has no flag "seed"`},
	} {
		problems := c.check(filepath.Join("..", cmp.Or(tc.page, "README.md")), tc.text)
		require.Len(t, problems, 1, tc.text)
		require.Contains(t, problems[0], tc.want)
	}
}
