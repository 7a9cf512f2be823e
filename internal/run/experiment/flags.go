package experiment

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
	"github.com/assay-chaos/assay/results"
)

// MaxBurst is the largest value of --burst.
const MaxBurst = 1000

// AllClaims stands for every claim that a run can check. [Spec.Adjust] expands it.
const AllClaims = "all"

// Flags adds a flag for each field that a user can choose. [Spec.Command] and the ranges of
// [Spec.Validate] are derived from these flags, so a new field needs one.
func (s *Spec) Flags(f *pflag.FlagSet) {
	f.StringVar(&s.World, "world", s.World, "where to run; see help worlds")
	f.StringVar(&s.Setting, "setting", s.Setting,
		"the configuration under test (default: one that fits --workload, --r and --w)")
	f.Uint64Var(&s.Seed, "seed", s.Seed, "seed of all random choices (default: random)")
	f.StringVar(&s.Nemesis, "nemesis", s.Nemesis, "faults to inject; see help faults")
	f.Var(bounded{(*wholeDuration)(s), s.boundPhases}, "duration", "length of the run; 10s in the program world")
	number(f, &s.Nodes, "nodes", 1, MaxNodes, "", "cluster size, unless the setting has its own or needs more")
	f.StringVar(&s.Zones, "zones", s.Zones, ZonesUsage)
	f.StringVar(&s.Workload, "workload", s.Workload, "what the clients do; see help workloads")
	number(f, &s.N, "n", 0, MaxNodes, "0: all nodes", "replicas of a key (default: the setting's, or all nodes)")
	quorumFlag(f, &s.R, "r", "read quorum")
	quorumFlag(f, &s.W, "w", "write quorum")
	number(f, &s.Clients, "clients", 1, 10_000, "", "concurrent clients")
	number(f, &s.Rate, "rate", 0, 1_000_000, "0: unlimited", "operations per second in total; 0: unlimited")
	number(f, &s.Burst, "burst", 0, MaxBurst, "0: no bursts",
		"factor by which the rate rises for 0.2 s around the start and the end of each fault")
	number(f, &s.Keys, "keys", 1, 1_000_000, "", "keys in use at a time")
	number(f, &s.MaxOps, "max-ops", 0, 1_000_000_000, "0: unlimited",
		"operations after which the clients stop; 0: unlimited")
	number(f, &s.Reads, "reads", 0, 0.95, "0: half", "share of the operations that read (default: half)")
	number(f, &s.Deletes, "deletes", 0, 0.4, "", "share of the operations that delete their key instead of writing it")
	number(f, &s.Skew, "skew", 0, 1, "", "share of the operations that go to one hot key; the rest is spread evenly")
	number(f, &s.WriteOnce, "write-once", 0, 0.5, "",
		"share of the writes that go to keys which are written once and then left alone")
	f.BoolVar(&s.ColdKeys, "cold-keys", s.ColdKeys,
		"keep one register hot, write the others less often, and read back slow writes "+
			"(default: on clusters outside sim, unless keys, skew or a simulated rate are changed)")
	f.StringVar(&s.Reread, "reread", s.Reread,
		"`key@from-to`, such as 17@1.2s-1.6s: during that time, clients read only that key")
	f.BoolVar(&s.Speculate, "speculate", s.Speculate,
		"compare-and-sets expect the latest value sent, which may never take effect")
	number(f, &s.LargeValues, "large-values", 0, 100, "",
		"writes whose values approach the size limit that the subject declares")
	number(f, &s.MoveEvery, "move-every", 0, 1_000_000, "0: never",
		"operations after which a client moves to the next node; 0: never")
	f.StringVar(&s.With, "with", s.With, "`list` of variations, and of options as name=value; see help settings")
	f.StringVar(&s.Release, "release", s.Release,
		"`version` of the system under test, if the subject has several; see help settings")
	f.BoolVar(&s.Freeze, "freeze", s.Freeze, "keep the faults unchanged during the second half of the fault phase")
	f.BoolVar(&s.QuietChecks, "quiet-checks", s.QuietChecks,
		"after each heal, stop the load and the faults until the replicas converge and serve")
	f.BoolVar(&s.PlainDelays, "plain-delays", s.PlainDelays, "give every simulated message and sync a constant delay")
	number(f, &s.TailDelay, "tail-delay", 0, time.Second, "0: the default",
		"99th percentile of the simulated network delay; 0: 5ms")
	number(f, &s.Faster, "faster", 0, 100, "0: the default",
		"divide simulated network and sync delays (median 0.5 ms) by this factor")
	number(f, &s.Backlog, "backlog", 0, 1_000_000, "0: unlimited",
		"messages queued for a paused simulated node; later ones are dropped (default: unlimited)")
	f.BoolVar(&s.Preempt, "preempt", s.Preempt, "preempt and delay the goroutines of simulated programs at seeded points")
	number(f, &s.OpTimeout, "op-timeout", time.Millisecond, time.Hour, "", "how long a client waits for an operation")
	s.waitFlags(f)
	f.BoolVar(&s.StopOnViolation, "stop-on-violation", s.StopOnViolation, "stop the load at the first certain violation of linearizability, an isolation level or a claim about watches")
	f.Var((*claimNames)(&s.StopOn), "stop-on", "claims whose first certain violation ends a simulated run")
	f.BoolVar(&s.Brief, "brief", s.Brief, "bound the waits of a simulated run, as a hunt of programs does")
	f.Var((*patternList)(&s.LogNever), "log-never", "a pattern that no log line may match; can be repeated")
	f.Var((*patternList)(&s.LogExpect), "log-expect",
		"a pattern to look for in the logs, without effect on the verdict; can be repeated")
	f.Var(bounded{&s.Checker, func() error { return s.Checker.Validate() }}, "checker",
		"checker of linearizability: both, assay or porcupine (default: both; a simulated series samples the keys)")
	f.Var((*claimList)(s), "claims", "claims to check, or all (default: those promised or claimed); see help claims")
}

// number adds the flag of a number that can be from least to most; or says what else one of
// these means. In test.json the number has the same name.
func number[T int | float64 | time.Duration](f *pflag.FlagSet, at *T, name string, least, most T, or, help string) {
	r := rangecheck.Range[T]{Flag: name, Field: strings.ReplaceAll(name, "-", "_"), Least: least, Most: most, Or: or}
	switch at := any(at).(type) {
	case *int:
		f.IntVar(at, name, *at, help)
	case *float64:
		f.Float64Var(at, name, *at, help)
	case *time.Duration:
		f.DurationVar(at, name, *at, help)
		r.Field += "_ns"
	}
	flag := f.Lookup(name)
	flag.Value = bounded{flag.Value, func() error { return r.Check(*at) }}
}

// bounded is the value of a flag that can be checked.
type bounded struct {
	pflag.Value
	check func() error
}

// Command returns the command that repeats the run. It omits flags that have their default value.
func (s *Spec) Command() []string {
	here, usual := s.WithWaits(), Default(s.Subject, s.World)
	// The default of a time bound depends on the rest of the spec.
	implied := *s
	implied.RecoverWithin, implied.StartTimeout = 0, 0
	usual.RecoverWithin, usual.StartTimeout = implied.WithWaits().RecoverWithin, implied.WithWaits().StartTimeout
	usual.Settle = here.autoSettle()
	implied.Nodes = usual.Nodes
	usual.Nodes = implied.DefaultNodes()
	here.Workload, usual.Clients = s.nonDefaultWorkload(), s.UsualClients()
	usual.ColdKeys = s.defaultColdKeys()
	always := append(s.DefaultedFlags(), "world", "setting", "seed")
	if here.Nemesis == "" && slices.Contains(always, "nemesis") {
		here.Nemesis = "none"
	}
	if s.longestRoundTrip() > 0 { // see FitZones
		always = append(always, "op-timeout", "duration")
	} else if slices.Contains(always, "zones") {
		here.Zones = zonelist.None
	}
	flags, defaults := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	here.Flags(flags)
	usual.Flags(defaults)
	words := append(results.CommandWith("run"), here.Subject.FileFlag()...)
	if here.Subject.Beside && here.Subject.File == "" {
		words = append(words, "--subject", here.Subject.Name)
	}
	flags.VisitAll(func(f *pflag.Flag) {
		switch value := f.Value.String(); {
		case !slices.Contains(always, f.Name) && value == defaults.Lookup(f.Name).Value.String():
		case f.Value.Type() == "bool" && value == "false":
			words = append(words, "--"+f.Name+"=false")
		case f.Value.Type() == "bool":
			words = append(words, "--"+f.Name)
		default:
			for value := range strings.SplitSeq(value, "\n") { // see patternList
				words = append(words, "--"+f.Name, value)
			}
		}
	})
	return append(words, s.nodeFlags()...)
}

// wholeDuration is the flag for the length of all phases.
type wholeDuration Spec

func (d *wholeDuration) String() string { return (*Spec)(d).Duration().String() }
func (*wholeDuration) Type() string     { return "duration" }

func (d *wholeDuration) Set(text string) error {
	length, err := time.ParseDuration(text)
	if err == nil {
		(*Spec)(d).SetDuration(length)
	}
	return err
}

// boundPhases looks at each phase too, since a run directory has them: the flag is their sum.
func (s *Spec) boundPhases() error {
	phase := func(field string, length time.Duration) error {
		return rangecheck.Range[time.Duration]{Field: field, Least: 1, Most: rangecheck.Longest}.Check(length)
	}
	whole := rangecheck.Range[time.Duration]{Flag: "duration", Field: "before_ns + during_ns + recovery_ns",
		Least: time.Millisecond, Most: rangecheck.Longest}
	err := rangecheck.First(whole.Check(s.Duration()), phase("before_ns", s.Before), phase("during_ns", s.During))
	if err != nil || (s.scripted() && s.Recovery == 0) { // a script may end without a load
		return err
	}
	return phase("recovery_ns", s.Recovery)
}

// ParseClaims parses a list of claims, and returns them in table order. "all" means the default
// claims.
func ParseClaims(list string) ([]checkers.Claim, error) {
	found, err := checkers.ParseClaims(list, checkers.UsualClaims())
	return checkers.SortClaims(found), err
}

// claimList is the flag for the claims. What [AllClaims] means depends on the rest of the
// spec, so that somebody has to say it later, with [Spec.Judged].
type claimList Spec

func (c *claimList) String() string { return (*claimNames)(&c.Claims).String() }

func (*claimList) Type() string { return "list" }

func (c *claimList) Set(list string) (err error) {
	if list == AllClaims {
		c.Claims = []checkers.Claim{AllClaims}
		return nil
	}
	c.Claims, err = ParseClaims(list)
	return err
}

// claimNames is the flag for a plain list of claims.
type claimNames []checkers.Claim

func (c *claimNames) String() string {
	names := make([]string, len(*c))
	for i, claim := range *c {
		names[i] = string(claim)
	}
	return strings.Join(names, ",")
}

func (*claimNames) Type() string { return "list" }

func (c *claimNames) Set(list string) (err error) {
	if *c = nil; list != "" {
		*c, err = ParseClaims(list)
	}
	return err
}
