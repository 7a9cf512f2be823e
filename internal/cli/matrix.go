package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/cli/gctuning"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

const matrixHelp = `Run every setting under every mix of faults, and show which claims hold.

In --nemesis, a comma separates mixes, and + joins the faults of one mix. A cell
is one setting under one mix. The same --seed repeats a simulated matrix. If a
fault of a mix suspends a promise, a further column omits that fault.

By default, a quorum store also loses a node's data: in partition+replace or,
with fixed members, partition+rollback. Your promises cover that mix only if
--nemesis names it. Aimed runs, with other loads and timed faults, then search
for a counterexample to each claim that has held, whether or not it is promised.

--quorums compares the N/R/W that you list, and --grid every R and W for one N.
With --claims, the matrix recommends the settings that promise and keep those
claims, and that no other such setting beats on latency and availability.

--out receives a page, the matrix as text and JSON, a Markdown summary, and a
run directory for each broken cell. The page and -v add reasons and all costs.
Without --out, --quick saves only broken promises and one other counterexample.

A claim that most runs used to break is a canary. If enough runs no longer break
it, the test has lost its power, and the verdict is unknown.

In real time, a cell has one run. With --quorums, or if the runs would take
over ten minutes, the default mixes omit the single faults. Without --runs, a
row gets as much time for aimed runs as a Go test.

Exit status: 0 every promise held, 1 one was broken, 2 unknown, 3 a run could
not be carried out, 130 interrupted.`

func (p *Program) matrixCommand() *cobra.Command {
	cfg := matrix.Config{Base: experiment.Default(p.Subjects[0], p.world()), Insist: true, Aim: true, Recommend: true}
	cfg.Base.Seed = 1
	usual(&cfg, new(pflag.FlagSet))
	var about *string
	var settings, mixes, claimList, workloads, format, save string
	var quorums []string
	var duration time.Duration
	var quiet, quick, verbose, asJSON bool
	c := &cobra.Command{
		Use:   "matrix",
		Short: "show which claims each setting keeps",
		Long:  matrixHelp,
		Example: `  assay matrix --quick
  assay matrix --quorums 3/1/1,3/2/2,5/2/4
  assay matrix --setting SETTING --nemesis none,clock --runs 200
  assay matrix --setting SETTING --nemesis partition+kill,pause --runs 1000
  assay matrix --seed 7 --format markdown > matrix.md`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var err error
			flags := c.Flags()
			if asJSON {
				if flags.Changed("format") && format != "json" {
					return fmt.Errorf("use either --json or --format %s", format)
				}
				format, quiet = "json", true
			}
			if cfg.Base.Subject, err = subject.Named(p.Subjects, *about); err != nil {
				return err
			}
			if !flags.Changed("world") {
				cfg.Base.World = experiment.Worlds(cfg.Base.Subject)[0]
			}
			usual(&cfg, flags)
			cfg.Base = experiment.WithDiskProbe(c.Context(), cfg.Base)
			if quick && !flags.Changed("runs") {
				cfg.Runs = min(cfg.Runs, quickRuns)
			}
			cfg.OneExample = quick && !flags.Changed("out")
			if flags.Changed("duration") {
				cfg.Base.SetDuration(duration)
			}
			if cfg.Settings, err = textfmt.Names(settings); err != nil {
				return err
			}
			if cfg.Workloads, err = textfmt.Names(workloads); err != nil {
				return err
			}
			if flags.Changed("quorums") {
				if err := chooseQuorums(&cfg, strings.Join(quorums, ","), flags); err != nil {
					return err
				}
			}
			switch {
			case flags.Changed("setting"):
			case cfg.Grid > 0 || cfg.Quorums != nil || cfg.Base.R != 0 || cfg.Base.W != 0:
				cfg.Settings = experiment.QuorumSettings(cfg.Base.Subject)
			default:
				cfg.Settings = cfg.Base.Subject.Names()
			}
			cfg.Command = commandLine(c, cfg.Base.Subject)
			if cfg.Mixes, err = matrix.ParseMixesIn(cfg.Base.Subject, cfg.Base.Zones, mixes); err != nil {
				return err
			}
			if !flags.Changed("nemesis") {
				cfg.Mixes = cfg.DefaultMixes(matrix.Mixes(cfg.Base.World))
				cfg.ExtendMixes = true
			}
			if cfg.Claims = nil; claimList != experiment.AllClaims {
				if cfg.Claims, err = experiment.ParseClaims(claimList); err != nil {
					return err
				}
			}
			say := newTeller(c.Context(), os.Stderr, quiet)
			if !experiment.Simulated(cfg.Base.World) {
				if (cfg.Quorums != nil || inContainers(&cfg) > 10*time.Minute) && !flags.Changed("nemesis") {
					cfg.Mixes = cfg.DefaultMixes([]matrix.Mix{matrix.MixOf("all")})
				}
				say.line("runs %s: up to %s without the aimed runs, and less if several fit at once",
					experiment.Where(cfg.Base.World), textfmt.Plural(int(inContainers(&cfg).Minutes()+1), "minute"))
			}
			print, err := printer(format, verbose)
			if err != nil {
				return err
			}
			cfg.Building = say.doing
			cfg.Announce = func(line string) { say.line("%s", line) }
			cfg.Progress = func(p matrix.Progress) { say.part(p.Work, p.String()) }
			defer gctuning.LetWait()()
			if save = cmp.Or(save, cfg.Out); save != "" {
				if err := canMake(save); err != nil { // fail before the runs
					return err
				}
				if !flags.Changed("out") && !flags.Changed("save") {
					cfg.Out = unusedMatrixDir(save)
					save = cfg.Out
				}
				own, release, err := claimMatrixDir(save)
				if err != nil {
					return err
				}
				defer release()
				if cfg.Out == save {
					cfg.Out = own
				}
				save = own
			}
			m, err := matrix.Run(c.Context(), cfg)
			say.end()
			if m == nil {
				return err
			}
			if m.Interrupted { // the matrix reports that itself
				err = nil
			}
			if save != "" {
				err = errors.Join(err, m.Save(save))
			}
			err = errors.Join(err, print(m, save))
			if others := alsoPromising(&cfg); others != nil && !flags.Changed("setting") {
				say.line("Other settings promise these claims. To compare them, add --setting %s", strings.Join(others, ","))
			}
			return ended(m.ExitStatus(), err)
		},
	}
	mixNames := xslices.Map(matrix.Mixes(p.world()), func(m matrix.Mix) string { return m.Name })
	f := c.Flags()
	about = p.subjectFlag(f)
	f.StringVar(&settings, "setting", "", "`list` of settings (default: all); see help settings")
	f.StringVar(&mixes, "nemesis", strings.Join(mixNames, ","), "mixes of faults; + joins faults into a mix")
	f.StringVar(&claimList, "claims", experiment.AllClaims, "claims that you need; see help claims")
	f.IntVar(&cfg.Runs, "runs", cfg.Runs,
		fmt.Sprintf("runs per cell, each with its own seed (default: %d in %s)", cfg.Runs, p.world()))
	f.Uint64Var(&cfg.Base.Seed, "seed", cfg.Base.Seed, "seed of the first run; the others count up from it")
	f.DurationVar(&duration, "duration", cfg.Base.Duration(), "length of a run")
	f.StringVar(&cfg.Base.World, "world", cfg.Base.World, strings.Join(experiment.Worlds(p.Subjects[0]), ", "))
	f.IntSliceVar(&cfg.Nodes, "nodes", cfg.Nodes, "one or more cluster sizes, unless a setting has its own")
	f.StringArrayVar(&quorums, "quorums", nil, "`list` of N/R/W to compare, such as 3/1/1,5/quorum/all")
	f.IntVar(&cfg.Grid, "grid", 0, "compare every R and W for this N")
	f.StringVar(&workloads, "workload", "", "`list` of workloads (default: each setting's)")
	f.BoolVar(&quick, "quick", false, fmt.Sprintf("only %d runs per cell", quickRuns))
	f.BoolVar(&cfg.Prices, "prices", cfg.Prices, "measure each setting's cost in latency and availability")
	ofRun := pflag.NewFlagSet("", pflag.ContinueOnError)
	cfg.Base.Flags(ofRun)
	for _, name := range ofRuns {
		f.AddFlag(ofRun.Lookup(name))
	}
	f.IntVar(&cfg.Workers, "jobs", 0, "most runs at a time (default: by processors and load)")
	f.StringVar(&cfg.Out, "out", runsDir+"/matrix", "directory for the page and counterexamples; '' saves none")
	f.StringVar(&format, "format", formats[0], strings.Join(formats, ", "))
	f.BoolVar(&asJSON, "json", false, "print the matrix as JSON, and no progress")
	f.StringVar(&save, "save", "", "directory for the matrix files (default: --out)")
	f.BoolVarP(&verbose, "verbose", "v", false, "also print rates, reasons and costs")
	f.BoolVarP(&quiet, "quiet", "q", false, "print no progress")
	return c
}

// alsoPromising returns the settings that a matrix omits, although they promise all of the claims that were named.
func alsoPromising(cfg *matrix.Config) (names []string) {
	s := cfg.Base
	unpromised := func(c checkers.Claim) bool {
		expected, err := s.Expect(c)
		return err != nil || !expected.Holds
	}
	for _, s.Setting = range s.Subject.Names() {
		if cfg.Claims != nil && !slices.Contains(cfg.Settings, s.Setting) && !slices.ContainsFunc(cfg.Claims, unpromised) {
			names = append(names, s.Setting)
		}
	}
	return names
}

// formats lists the output formats of a matrix.
var formats = []string{"table", "markdown", "json", "html"}

// printer returns a function that prints a matrix that was saved in dir.
func printer(format string, verbose bool) (print func(m *results.Matrix, dir string) error, err error) {
	switch format {
	case "table":
		o := results.OptionsFor(os.Stdout)
		o.Verbose = verbose
		return func(m *results.Matrix, dir string) error { return m.Grid(os.Stdout, o).End(dir) }, nil
	case "markdown":
		return func(m *results.Matrix, _ string) error { return m.Markdown(os.Stdout) }, nil
	case "html":
		return func(m *results.Matrix, _ string) error { return m.HTML(os.Stdout, ".") }, nil
	case "json":
		return func(m *results.Matrix, _ string) error { return m.JSON(os.Stdout) }, nil
	}
	return nil, textfmt.Unknown("format", format, formats)
}

const (
	quickRuns = 4
	// mostDefaultRuns is less than a series has, which leaves time for the aimed runs and the added mixes.
	mostDefaultRuns = 16
)

// ofRuns lists the flags of run that a matrix applies to all of its runs.
var ofRuns = experiment.InMatrix.Flags()

// usual sets the world's defaults for the flags that were not given.
func usual(cfg *matrix.Config, given *pflag.FlagSet) {
	base, u := campaign.Defaults(cfg.Base.Subject, cfg.Base.World)
	base.Seed = cfg.Base.Seed
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	base.Flags(flags)
	for _, name := range ofRuns {
		if given.Changed(name) {
			_ = flags.Set(name, given.Lookup(name).Value.String()) // the value was already parsed once
		}
	}
	cfg.Base, cfg.Pinned = base, changedFlags(given)
	if !given.Changed("runs") {
		cfg.Runs = min(u.Runs, mostDefaultRuns)
	}
	if !given.Changed("prices") {
		cfg.Prices = true
	}
	cfg.OptionalPrices = !given.Changed("prices") && !given.Changed("quorums") &&
		!experiment.WorldNamed(base.World).StateMachines
	if cfg.DefaultNodes = !given.Changed("nodes"); cfg.DefaultNodes {
		cfg.Nodes = u.Nodes
	}
}

// chooseQuorums applies --quorums.
func chooseQuorums(cfg *matrix.Config, list string, given *pflag.FlagSet) (err error) {
	cfg.Quorums, err = experiment.ParseQuorums(list, cfg.Base.Subject, cfg.Settings...)
	if err != nil {
		return fmt.Errorf("--quorums: %w", err)
	}
	if !given.Changed("clients") {
		for _, q := range cfg.Quorums {
			cfg.Base.Clients = max(cfg.Base.Clients, q.N)
		}
	}
	return nil
}

// inContainers estimates the total time of sequential runs, including startup and settling.
func inContainers(cfg *matrix.Config) (total time.Duration) {
	const pricesOfARow = 45 * time.Second
	rows := len(cfg.Nodes) * max(len(cfg.Workloads), 1) * max(len(cfg.Quorums), cfg.Grid*cfg.Grid, 1)
	for _, setting := range cfg.Settings {
		s := cfg.Base
		s.Setting = setting
		s.UseDefaults(cfg.Pinned...)
		mixes := len(cfg.Mixes)
		if d, err := s.Deployed(); err == nil && d.N > 0 && cfg.ExtendMixes {
			mixes++
		}
		total += time.Duration(mixes*cfg.Runs) * (s.Duration() + 10*time.Second)
		if cfg.Prices {
			total += pricesOfARow
		}
	}
	return time.Duration(rows) * total
}

// canMake returns an error if the path or one of its parents exists and is not a directory.
func canMake(dir string) error {
	info, err := os.Stat(dir)
	switch up := filepath.Dir(dir); {
	case err == nil && !info.IsDir():
		return fmt.Errorf("%s is a file, not a directory", dir)
	case errors.Is(err, fs.ErrNotExist) && up != dir:
		return canMake(up)
	}
	return err
}

// commandLine returns the command with the given flags, except those that only affect presentation.
func commandLine(c *cobra.Command, of *subject.Subject) string {
	line := append(strings.Fields(c.CommandPath()), of.FileFlag()...)
	c.Flags().Visit(func(f *pflag.Flag) {
		switch f.Name {
		case "file", "format", "json", "quiet", "save", "jobs", "out", "verbose", "color":
			return
		}
		value := f.Value.String()
		if list, ok := f.Value.(strict).Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		if f.Value.Type() == "bool" {
			line = append(line, strings.TrimSuffix("--"+f.Name+"="+value, "=true"))
			return
		}
		line = append(line, "--"+f.Name, value)
	})
	return textfmt.Command(line)
}
