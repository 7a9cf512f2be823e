package experiment

import (
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/util/rangecheck"
	"github.com/assay-chaos/assay/results"
)

// AllClaims stands for each claim that can be judged of a run.
const AllClaims = "all"

// Flags adds a flag for everything that a user may decide of the spec. They write into
// it, and [Spec.Command] and the bounds of [Spec.Validate] are made of them: a field that
// has no flag here can neither be asked for nor be told.
func (s *Spec) Flags(f *pflag.FlagSet) {
	f.StringVar(&s.World, "world", s.World, "where to run, see above")
	f.StringVar(&s.Setting, "setting", s.Setting, "the subject's setting, see above (default: the one that shows the workload, or the strongest)")
	f.Uint64Var(&s.Seed, "seed", s.Seed, "decides everything that is left to chance (default: a fresh one)")
	f.StringVar(&s.Nemesis, "nemesis", s.Nemesis, "faults to inject, see above")
	f.Var(bounded{(*wholeDuration)(s), s.boundPhases}, "duration", "length of the run (in the world program 10s unless given); an eighth of it comes before the faults, a quarter after them")
	number(f, &s.Nodes, "nodes", 1, MaxNodes, "", "nodes in the cluster; if not given, more for a setting that needs them")
	f.StringVar(&s.Workload, "workload", s.Workload, "what clients do, see above")
	number(f, &s.N, "n", 0, MaxNodes, "0: all nodes", "replicas of a key (default: all nodes)")
	number(f, &s.R, "r", 0, MaxNodes, "0: as the setting says", "replicas that a read waits for (default: as the setting says, for that many replicas)")
	number(f, &s.W, "w", 0, MaxNodes, "0: as the setting says", "replicas that a write waits for (default: as the setting says, for that many replicas)")
	number(f, &s.Clients, "clients", 1, 10_000, "", "operations in flight at most; in a run, if not given, at least one for each node")
	number(f, &s.Rate, "rate", 0, 1_000_000, "0: as fast as they go", "operations a second in all; 0: as fast as they go")
	number(f, &s.Keys, "keys", 1, 1_000_000, "", "keys in use at a time")
	number(f, &s.MaxOps, "max-ops", 0, 1_000_000_000, "0: no bound", "operations after which the clients stop; 0: no bound")
	number(f, &s.Reads, "reads", 0, 0.95, "0: half", "share of the operations that read (default: half)")
	number(f, &s.Deletes, "deletes", 0, 0.4, "", "share of the operations that delete their key, in place of writes")
	number(f, &s.Skew, "skew", 0, 1, "", "share of the operations that go to one hot key; the rest is spread evenly")
	number(f, &s.WriteOnce, "write-once", 0, 0.5, "", "share of the writes that go to keys which are written once and then left alone")
	f.StringVar(&s.Reread, "reread", s.Reread, "`key@from-to`, such as 17@1.2s-1.6s: for that part of the run clients only read the key of that number")
	f.BoolVar(&s.Speculate, "speculate", s.Speculate, "compare-and-sets expect the value of the last change that began, which may never take effect")
	number(f, &s.MoveEvery, "move-every", 0, 1_000_000, "0: clients stay", "operations after which a client goes on to the next node; 0: it stays")
	f.StringVar(&s.With, "with", s.With, "`list` of variations of the setting, where the subject has some")
	f.BoolVar(&s.Freeze, "freeze", s.Freeze, "the last faults of the first half of the fault phase stay for all of the second")
	f.BoolVar(&s.PlainDelays, "plain-delays", s.PlainDelays, "every message and every sync of the simulator takes the same time")
	number(f, &s.TailDelay, "tail-delay", 0, time.Second, "0: as usual", "delay that one in a hundred messages between the simulator's nodes exceeds; 0: 5ms")
	number(f, &s.Faster, "faster", 0, 100, "0: as usual", "factor by which the simulator's messages and syncs are faster than usual, where half of them take 0.5 ms")
	number(f, &s.Backlog, "backlog", 0, 1_000_000, "0: no bound", "messages that wait for a paused node of the simulator; later ones are lost (default: no bound)")
	number(f, &s.OpTimeout, "op-timeout", time.Millisecond, time.Hour, "", "how long a client waits for an operation")
	s.waitFlags(f)
	f.BoolVar(&s.StopOnViolation, "stop-on-violation", s.StopOnViolation, "end the load as soon as linearizability or an isolation level is certainly broken")
	f.Var((*claimList)(s), "claims", "claims to judge, see above; all: each of them (default: what people claim or theory promises)")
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

// Command is the words that run it again: those flags whose value is not the default.
func (s *Spec) Command() []string {
	here, usual := s.WithWaits(), Default(s.Subject, s.World)
	// The default of a time bound depends on the rest of the spec.
	implied := *s
	implied.RecoverWithin, implied.StartTimeout = 0, 0
	usual.RecoverWithin, usual.StartTimeout = implied.WithWaits().RecoverWithin, implied.WithWaits().StartTimeout
	usual.Settle = max(here.RecoverWithin, leastAutoSettle)
	here.Workload, usual.Clients = s.nonDefaultWorkload(), s.UsualClients()
	flags, defaults := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	here.Flags(flags)
	usual.Flags(defaults)
	words := results.CommandWith("run")
	if here.Subject.Beside {
		words = append(words, "--subject", here.Subject.Name)
	}
	flags.VisitAll(func(f *pflag.Flag) {
		always := f.Name == "world" || f.Name == "setting" || f.Name == "seed"
		switch value := f.Value.String(); {
		case !always && value == defaults.Lookup(f.Name).Value.String():
		case f.Value.Type() == "bool":
			words = append(words, "--"+f.Name)
		default:
			words = append(words, "--"+f.Name, value)
		}
	})
	return words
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
	whole := rangecheck.Range[time.Duration]{Flag: "duration", Field: "before_ns + during_ns + recovery_ns", Least: time.Millisecond, Most: rangecheck.Longest}
	return rangecheck.First(whole.Check(s.Duration()), phase("before_ns", s.Before), phase("during_ns", s.During), phase("recovery_ns", s.Recovery))
}

// ParseClaims reads a list of claims, and returns them in the order of tables; "all" are
// the usual ones.
func ParseClaims(list string) ([]checkers.Claim, error) {
	found, err := checkers.ParseClaims(list, checkers.UsualClaims())
	return checkers.SortClaims(found), err
}

// claimList is the flag for the claims. What [AllClaims] means depends on the rest of the
// spec, so that somebody has to say it later, with [Spec.Judged].
type claimList Spec

func (c *claimList) String() string {
	names := make([]string, len(c.Claims))
	for i, claim := range c.Claims {
		names[i] = string(claim)
	}
	return strings.Join(names, ",")
}

func (*claimList) Type() string { return "list" }

func (c *claimList) Set(list string) (err error) {
	if list == AllClaims {
		c.Claims = []checkers.Claim{AllClaims}
		return nil
	}
	c.Claims, err = ParseClaims(list)
	return err
}
