package cli

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// two is a program with the reference store and another one.
func two(t *testing.T) *Program {
	p, err := sut.ProfileByName("abd")
	require.NoError(t, err)
	return &Program{Subjects: []*subject.Subject{
		sut.Subject(),
		{Name: "other", Settings: []subject.Setting{{Name: "only", System: sut.New(p)}}},
	}}
}

// call runs a command in this process.
func call(t *testing.T, p *Program, args ...string) error {
	t.Helper()
	require.NoError(t, p.validate())
	root := p.Root()
	root.SetArgs(args)
	return root.ExecuteContext(t.Context())
}

func TestMisspeltCommand(t *testing.T) {
	for line, want := range map[string]string{
		"matrx":                        `"matrx".*did you mean "?matrix`,
		"matrx --seed 1":               `"matrx".*did you mean "?matrix`,
		"--color never --seed 1 matrx": `"matrx".*did you mean "?matrix`,
		"run matrx":                    "^unexpected arguments",
	} {
		root, args := two(t).Root(), strings.Fields(line)
		root.SetArgs(args)
		require.Regexp(t, want, misspelt(root, args, root.Execute()), line)
	}
}

// With several subjects each has its own settings, and what is printed and stored says
// which it is.
func TestSeveralSubjects(t *testing.T) {
	t.Chdir(t.TempDir())
	p := two(t)
	err := call(t, p, "run", "-q", "--subject", "other", "--seed", "1", "--duration", "3s", "--claims", "recovers", "--out", "runs")
	require.NoError(t, err)
	run, err := results.Load("runs/sim-only-none-1")
	require.NoError(t, err)
	require.Equal(t, "other", run.Test.Subject)
	require.Equal(t, []checkers.Claim{checkers.Recovers}, run.Test.Claims)
	require.Equal(t, "assay run --subject other --world sim --setting only --seed 1 --duration 3s --claims recovers", run.Test.ReplayCommand())
	err = call(t, p, "replay", "-q", "runs/sim-only-none-1")
	require.NoError(t, err)
	err = call(t, p, "run", "-q", "--subject", "other", "--profile", "abd")
	require.ErrorContains(t, err, `unknown setting "abd"`, "a flag by the name that run directories of earlier versions have")
	err = call(t, p, "matrix", "-q", "--subject", "other", "--settings", "only", "--nemesis", "none", "--nodes", "3", "--runs", "1", "--prices=false")
	require.NoError(t, err)
	err = call(t, p, "nightly", "-q", "--subject", "other", "--settings", "abd", "--world", "sim", "--budget", "5s", "--date", "2026-12-17")
	require.ErrorContains(t, err, `unknown setting "abd"; available: only`)
	err = call(t, p, "run", "--subject", "other", "--setting", "abd")
	require.ErrorContains(t, err, `unknown setting "abd"; available: only`)
	err = call(t, p, "run", "--subject", "third")
	require.ErrorContains(t, err, `unknown subject "third"; available: assay-store, other`)

	p.Subjects = p.Subjects[:1]
	err = call(t, p, "replay", "-q", "runs/sim-only-none-1")
	require.ErrorContains(t, err, `unknown subject "other"; available: assay-store`)
}

// A program whose subjects make no sense says so, whatever it is asked.
func TestWrongSubjects(t *testing.T) {
	p := two(t)
	p.Subjects[1].Name = sut.Name
	require.ErrorContains(t, p.validate(), "two subjects named assay-store")
	p.Subjects[1] = &subject.Subject{Name: "nowhere", Settings: []subject.Setting{{Name: "only", System: nowhere{}}}}
	require.ErrorContains(t, p.validate(), "runs in no world")
	require.ErrorContains(t, (&Program{}).validate(), "no subject")
}

// What a matrix is told of its runs, they do.
func TestFlagsOfTheRunsOfAMatrix(t *testing.T) {
	cfg := matrix.Config{Base: experiment.Default(sut.Subject(), experiment.Sim)}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	cfg.Base.Flags(flags)
	two := func(name string) string {
		if name == "checker" {
			return "both"
		}
		if flags.Lookup(name).Value.Type() == "duration" {
			return "2s"
		}
		return "2"
	}
	for _, name := range ofRuns {
		require.NoError(t, flags.Set(name, two(name)))
	}
	usual(&cfg, flags)
	for _, name := range ofRuns {
		require.Equal(t, two(name), flags.Lookup(name).Value.String(), "--%s", name)
	}
}

// nowhere is a system that no world can run.
type nowhere struct{}

func (nowhere) Name() string { return "nowhere" }
func (nowhere) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, nil
}
func (nowhere) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, nil
}

// noKV is the reference store with clients that no layered workload can use.
type noKV struct{ *sut.System }

func (noKV) Open(context.Context, harness.World, int) (harness.Client, error) {
	return struct{ harness.Client }{}, nil
}

// What is refused leaves nothing behind, and says what is wrong.
func TestRefusals(t *testing.T) {
	t.Chdir(t.TempDir())
	store := noKV{sut.New(sut.Profiles()[0])}
	p := &Program{Subjects: []*subject.Subject{{Name: "kv", Workloads: []string{"set"}, Settings: []subject.Setting{{Name: "only", System: store}}}}}
	require.ErrorContains(t, call(t, p, "run", "-q", "--out", "runs"), "does not implement workloads.KV")
	left, err := os.ReadDir("runs")
	require.NoError(t, err)
	require.Empty(t, left)

	k := check{}
	_, err = k.file("nowhere.edn")
	require.ErrorIs(t, err, fs.ErrNotExist)
}

// What can only be a slip is refused in plain words, with what would do.
func TestNonsense(t *testing.T) {
	t.Chdir(t.TempDir())
	for args, says := range map[string]string{
		"run --setting abd --r 0":                            "--r 0 is out of range: use 1 or more",
		"run --setting abd --seed -1":                        `--seed "-1": use a whole number from 0`,
		"run --setting abd --duration 10":                    `--duration "10": use a duration of up to 720h with a unit, as in 90s`,
		"run --setting abd --keys 99999999999999999999":      "the number is too large",
		"run --setting adb":                                  "did you mean abd?",
		"run --settin abd":                                   "did you mean --setting?",
		"run --setting abd --nemesis none,kill":              "remove none or the faults",
		"run --setting abd --nemesis kill,,clock":            "empty name",
		"run --setting abd --nemesis kill:al":                "did you mean all?",
		"run --setting abd --claims linerizable":             "did you mean linearizable?",
		"run --setting abd --world smi":                      "did you mean sim?",
		"run --setting abd --out=":                           "--out: the value is empty",
		"run --color nver":                                   "did you mean never?",
		"run abd":                                            `unexpected arguments "abd"; usage: assay run`,
		"matrix --quorums 3/1/1 --quorums 3/1/1":             "3/1/1 is listed twice",
		"matrix --quorums 3/4/1":                             "--quorums: 3/4/1 has R = 4: use 1 to 3",
		"matrix --quorums 3/1/1 --grid 3":                    "omit one of them",
		"run --quorums 3/1/1,3/2/2":                          "use matrix to compare several",
		"run --quorums 3/1/1 --r 2":                          "omit --n, --r and --w",
		"run --quorums 3/4/1":                                "--quorums: 3/4/1 has R = 4: use 1 to 3",
		"run --r most":                                       "use a whole number, one, quorum or all",
		"run --r -1":                                         "--r -1 is out of range",
		"hunt --quorums 3/1/1":                               "take --n, --r and --w",
		"matrix --grid 3 --w all":                            "omit --r and --w",
		"nightly --world sim --setting abd,caspaxos --r one": "caspaxos",
		"matrix --grid 0":                                    "--grid 0 is out of range: use 1 or more",
		"matrix --settings abd,,one-one":                     "empty name",
		"replay":                                             "DIR is missing; usage: assay replay DIR",
		"convert x.edn":                                      "OUT is missing; usage: assay convert IN OUT",
		"matrix --format jsn":                                "did you mean json?",
		"check --model regster x.jsonl":                      "did you mean register?",
		"nightly --budget 5":                                 "as in 90s",
	} {
		err := call(t, two(t), strings.Fields(args)...)
		require.ErrorContains(t, err, says, args)
		require.NotContains(t, err.Error(), "strconv", args)
	}
	left, err := os.ReadDir(".")
	require.NoError(t, err)
	require.Empty(t, left)
}

// Help fits 80 columns, breaks no command, and keeps what a flag does in a column of its own.
func TestHelpFits(t *testing.T) {
	root := two(t).Root()
	for _, c := range root.Commands() {
		var out bytes.Buffer
		root.SetOut(&out)
		root.SetArgs([]string{c.Name(), "--help"})
		require.NoError(t, root.ExecuteContext(t.Context()))
		for line := range strings.Lines(out.String()) {
			require.LessOrEqual(t, utf8.RuneCountInString(line), helpWidth+1, "%s: %s", c.Name(), line)
			if strings.HasPrefix(line, "      --") {
				require.Regexp(t, `^ +--[a-z-]+( \S+)?  `, line, c.Name())
			}
		}
		for line := range strings.Lines(c.Example) {
			require.Contains(t, out.String(), strings.TrimSuffix(line, "\n"))
		}
	}
}

// A shell is offered the subject's own words, and a list goes on after a comma.
func TestCompletions(t *testing.T) {
	for _, c := range []struct{ args, want, not string }{
		{"run --setting ab", "abd abd-nofsync", "one-one"},
		{"run --subject other --setting ", "only", "abd"},
		{"run --nemesis partition,kil", "partition,kill partition,kill:one", "partition,partition"},
		{"run --claims linearizable,", "linearizable,converges", "linearizable,linearizable"},
		{"run --workload b", "bank balance", "register"},
		{"run --world ", "sim docker local", "moon"},
		{"matrix --settings abd,one", "abd,one-one", "abd,abd"},
		{"check --model cas", "cas-register", "bank"},
		{"run --color ", "always never auto", "red"},
		{"run --nemesis clock:", "clock:jump clock:drift", "kill"},
	} {
		var out bytes.Buffer
		root := two(t).Root()
		root.SetOut(&out)
		root.SetErr(new(bytes.Buffer))
		root.SetArgs(append([]string{"__complete"}, strings.Split(c.args, " ")...))
		require.NoError(t, root.ExecuteContext(t.Context()))
		offered := strings.Split(out.String(), "\n")
		for _, w := range strings.Fields(c.want) {
			require.Contains(t, offered, w, c.args)
		}
		require.NotContains(t, offered, c.not, c.args)
	}
}

// What a Ctrl-C ends before there are nodes leaves nothing behind.
func TestInterruptedStart(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s := experiment.Default(sut.Subject(), experiment.Docker)
	s.Setting = "abd"
	out := t.TempDir()
	err := runOne(ctx, s, runFlags{out: out, quiet: true})
	require.ErrorContains(t, err, "interrupted before any node started")
	require.NoDirExists(t, filepath.Join(out, s.Name()))
}

// An interrupted command exits as such, unless it had found a broken claim by then.
func TestInterruptionMasksNoBrokenClaim(t *testing.T) {
	for code, want := range map[int]int{results.ExitBroken: results.ExitBroken, results.ExitUnknown: results.ExitInterrupted, results.ExitFailed: results.ExitInterrupted} {
		p := two(t)
		p.Commands = []*cobra.Command{{Use: "stop", RunE: func(c *cobra.Command, _ []string) error {
			self, err := os.FindProcess(os.Getpid())
			require.NoError(t, err)
			require.NoError(t, self.Signal(os.Interrupt))
			<-c.Context().Done()
			return status{code}
		}}}
		require.Equal(t, want, p.run([]string{"stop"}))
	}
}

// Numbers that people are told stand with what they count.
func TestWhatIsToldIsTrue(t *testing.T) {
	say := &teller{quiet: true}
	say.snapshot(harness.Snapshot{Phase: "faults", Invoked: 9, OK: 5, Fail: 3, Info: 1, Elapsed: 1, Total: 2})
	require.Contains(t, say.text, "9 operations, 3 fail, 1 info")

	same, other := results.ComparisonRow{}, results.ComparisonRow{Changed: true}
	require.Equal(t, "2 rows differ, in: claims.", differ(&results.Comparison{Parts: []results.ComparisonPart{
		{Heading: "Phases", Rows: []results.ComparisonRow{same, same}}, {Heading: "Claims", Rows: []results.ComparisonRow{other, same, other}}}}))

	require.Regexp(t, `read-one-write-all +3/1/3\b`, two(t).settingHelp(), "N, R and W")

	cfg := matrix.Config{Settings: []string{"a", "b"}, Nodes: []int{3, 5}, Mixes: make([]matrix.Mix, 3), Runs: 2}
	require.Equal(t, 24*10*time.Second, inContainers(&cfg), "a run for each setting, size, mix and seed")

	var b bytes.Buffer
	stages := []*nightly.Stage{{Cells: []*nightly.Cell{{Runs: 2, Broken: 2}}}}
	require.NoError(t, printNight(&b, &nightly.Summary{Stages: stages, Failures: []nightly.Failure{{Cell: "one", Reason: "x", Path: "runs/1"}, {Cell: "two", Reason: "y", Detail: "y", Path: "runs/2"}}}, t.TempDir(), false))
	require.Regexp(t, `(?s)BROKEN\*\*: 2 new failures.*one\*\*: x.*runs/1.*two\*\*: y.*runs/2`, b.String())
}
