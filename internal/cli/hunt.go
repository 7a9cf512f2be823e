package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/cli/gctuning"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

const huntHelp = `Search for a run that breaks a claim.

Runs differ in their faults, cluster and load. To fix a value, use run's
--nodes, --clients or --duration, or see help tuning. The hunt stops at the
first failure and saves it; later hunts run it first, with its own nodes and
load. In docker and local, a failure is shrunk only with --shrink-time.

The report, index.html, shows the failures, what the hunt covered and what it
never reached.

Exit status: 0 held, 1 broken, 2 unknown (too little was tested), 3 a run could
not be carried out, 130 interrupted before a claim was broken.`

// indexVariable holds a pod's index in a Kubernetes Indexed Job.
const indexVariable = "JOB_COMPLETION_INDEX"

// huntFlags is one invocation of assay hunt.
type huntFlags struct {
	hunt.Config
	findings
	subject *string
	shard   string
	logFile string
	values  map[string]*givenValue // of the flags of a run
}

// givenValue keeps the arguments of a flag, because its default depends on the subject and the world, which are
// known only after all flags were read.
type givenValue struct {
	pflag.Value
	args []string
}

func (v *givenValue) Set(arg string) error {
	v.args = append(v.args, arg)
	return v.Value.Set(arg)
}

func (p *Program) huntCommand() *cobra.Command {
	h := &huntFlags{Config: hunt.Usual(p.Subjects[0], p.world()), findings: findings{subjects: p.Subjects}}
	c := &cobra.Command{
		Use:   "hunt",
		Short: "search for a run that breaks a claim",
		Long:  huntHelp,
		Example: `  assay hunt --setting SETTING --for 10m
  assay hunt --setting SETTING --nemesis partition,kill --keep-going
  assay hunt --setting SETTING --runs 100000 --shard 0/8
  assay hunt -f assay.yaml --world local --for 10m`,
		Args: cobra.NoArgs,
		RunE: h.run,
	}
	f := c.Flags()
	h.subject = p.subjectFlag(f)
	h.Base.Flags(f)
	h.values = map[string]*givenValue{}
	f.VisitAll(func(flag *pflag.Flag) {
		usage := traitsOf("hunt", flag.Name).usage
		flag.Usage = cmp.Or(usage, flag.Usage)
		flag.Hidden = usage == "" && flag.Name != "subject"
		h.values[flag.Name] = &givenValue{Value: flag.Value}
		flag.Value = h.values[flag.Name]
	})
	f.BoolVar(&h.Base.Promised, "promised", false, "check only what is promised under each run's faults")
	f.IntVar(&h.Seeds, "runs", h.Seeds, fmt.Sprintf("number of runs; %d in program, %d in docker and local",
		huntRuns(experiment.Program), huntRuns(experiment.Docker)))
	f.DurationVar(&h.For, "for", 0, "hunt for this long instead of --runs")
	f.IntVar(&h.Jobs, "jobs", 0, "runs at a time (default: by processors and load)")
	f.IntVar(&h.Block, "block", h.Block, "runs that guide each other; a shard gets whole blocks")
	f.BoolVar(&h.Unguided, "unguided", false, "derive no run from an earlier one")
	f.BoolVar(&h.KeepGoing, "keep-going", false, "continue after a failure, and group failures by cause")
	f.StringVar(&h.ScenarioFile, "scenario-file", "", "YAML `file` with scenarios to run before the built-in ones")
	f.StringVar(&h.Scenarios, "scenarios", "", "`list` of scenarios; every run has one of them")
	f.StringVar(&h.logFile, "log", "", "write a line of JSON for each run to this `file`")
	f.StringVar(&h.shard, "shard", "", "run only shard `i/n` of the runs, counted from 0; see merge")
	f.IntVar(&h.Shard.Of, "shards", 1, "number of shards, with the index from $"+indexVariable)
	h.findings.flags(f)
	return c
}

func huntRuns(world string) int { return experiment.WorldNamed(world).Campaign.HuntRuns }

func (h *huntFlags) run(c *cobra.Command, _ []string) error {
	if err := cmp.Or(h.complete(c.Flags()), h.chooseShard(c.Flags()), h.findings.check()); err != nil {
		return err
	}
	say := newTeller(c.Context(), os.Stderr, h.quiet || h.asJSON)
	defer say.end()
	h.Known, h.Run.Building, h.Progress = h.knownDir(), say.doing, h.progress(say)
	if !experiment.Simulated(h.Base.World) { // each run is announced
		h.Out, h.Run.Logf = filepath.Join(h.out, "runs"), say.line
		if say.screen == nil {
			h.Progress = nil
		} else if h.Jobs == 1 {
			h.Progress, h.Run.Progress = nil, say.snapshot
		}
	}
	h.saveAsFound(say)
	log, err := createHuntLog(h.logFile)
	if err != nil {
		return err
	} else if log != nil {
		h.Log = log.add
	}
	defer gctuning.LetWait()()
	r, err := hunt.Run(c.Context(), h.Config)
	logErr := log.close()
	if err != nil {
		return err
	}
	if say.end(); logErr != nil {
		complain(logErr)
	}
	return h.tell(c.Context(), r)
}

// complete applies the given flags over the defaults of the subject and the world.
func (h *huntFlags) complete(given *pflag.FlagSet) error {
	of, err := subject.Named(h.subjects, *h.subject)
	if err != nil {
		return err
	}
	if !given.Changed("world") {
		h.Base.World = experiment.Worlds(of)[0]
	}
	usual, flags := hunt.Usual(of, h.Base.World), pflag.NewFlagSet("", pflag.ContinueOnError)
	s := &usual.Base
	s.Flags(flags)
	given.Visit(func(f *pflag.Flag) {
		if flags.Lookup(f.Name) != nil {
			for _, arg := range h.values[f.Name].args {
				err = errors.Join(err, flags.Set(f.Name, arg))
			}
			h.Pinned = append(h.Pinned, f.Name)
		}
	})
	s.Setting, s.Promised = cmp.Or(s.Setting, s.DefaultSetting()), h.Base.Promised
	s.Adjust(0)
	if given.Changed("for") {
		usual.Seeds = 0
	}
	if h.Base = *s; !given.Changed("runs") {
		h.Seeds = usual.Seeds
	}
	return err
}

func (h *huntFlags) chooseShard(given *pflag.FlagSet) (err error) {
	switch index := os.Getenv(indexVariable); {
	case h.shard != "" && given.Changed("shards"):
		return errors.New("use either --shard or --shards")
	case h.shard != "":
		i, n, _ := strings.Cut(h.shard, "/")
		if h.Shard.Index, err = strconv.Atoi(i); err == nil {
			h.Shard.Of, err = strconv.Atoi(n)
		}
		if err != nil {
			return fmt.Errorf("--shard %s: write 0/8 for the first of eight", h.shard)
		}
	case index != "" && !given.Changed("shards"):
		return fmt.Errorf("%s is set: give the number of shards with --shards, or all would do the same work", indexVariable)
	case index != "" || h.Shard.Of > 1 && h.Shard.Of <= hunt.MostShards:
		if h.Shard.Index, err = strconv.Atoi(index); err != nil {
			return fmt.Errorf("--shards needs a number in %s, which is %q: set it, or use --shard i/n", indexVariable, index)
		}
	}
	return nil
}

// progress reports frequently to a terminal, and twice per minute to a log.
func (h *huntFlags) progress(say *teller) func(*hunt.Report) {
	every, tell := 250*time.Millisecond, say.part
	if say.screen == nil {
		every, tell = logInterval, func(_ float64, text string) { say.line("%s", text) }
	}
	began, last, seen := time.Now(), time.Now(), 0
	return func(r *hunt.Report) {
		if time.Since(last) < every {
			return
		}
		t, took := r.Total(), time.Since(began).Seconds()
		failures := xslices.Sum(t.Failures, func(f hunt.Failure) int { return f.Runs })
		done := took / h.For.Seconds()
		if h.For == 0 {
			done = float64(t.Runs) * float64(h.Shard.Of) / float64(h.Seeds)
		}
		tell(done, fmt.Sprintf("%s, %.1f/s, %s broken, %s (+%d)", textfmt.Plural(t.Runs, "run"), float64(t.Runs)/took,
			textfmt.Count(failures), textfmt.Plural(len(r.Behaviours), "behaviour"), len(r.Behaviours)-seen))
		last, seen = time.Now(), len(r.Behaviours)
	}
}
