package experiment

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
	"github.com/assay-chaos/assay/results"
)

// MaxBurst is the largest value of --burst.
const MaxBurst = 1000

// AllClaims stands for every claim that a run can check. [Spec.Adjust] expands it.
const AllClaims = "all"

// Flags adds a flag for each field that a user can choose.
func (s *Spec) Flags(f *pflag.FlagSet) {
	for _, p := range s.parameters() {
		switch v := p.pointer.(type) {
		case *bool:
			f.BoolVar(v, p.flag, *v, p.usage)
		case *string:
			f.StringVar(v, p.flag, *v, p.usage)
		case *int:
			f.IntVar(v, p.flag, *v, p.usage)
		case *uint64:
			f.Uint64Var(v, p.flag, *v, p.usage)
		case *float64:
			f.Float64Var(v, p.flag, *v, p.usage)
		case *time.Duration:
			f.DurationVar(v, p.flag, *v, p.usage)
		default:
			f.Var(v.(pflag.Value), p.flag, p.usage)
		}
	}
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

func (c *claimNames) String() string { return strings.Join(xslices.Strings(*c), ",") }

func (*claimNames) Type() string { return "list" }

func (c *claimNames) Set(list string) (err error) {
	if *c = nil; list != "" {
		*c, err = ParseClaims(list)
	}
	return err
}
