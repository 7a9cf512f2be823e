package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// Config says what to hunt, and how. Begin with [Usual].
type Config struct {
	// Base is what the hunt varies. Its Nemesis lists the faults to choose among; "" is all that
	// the setting can fairly be put under.
	Base experiment.Spec
	// Pinned names flags of [experiment.Spec.Flags] whose values stay those of Base.
	Pinned []string
	Search
	Shard Shard
	Jobs  int                // runs at a time, up to MostJobs; 0: one per processor, or by the load in real time
	Known string             // a directory of cases to run first, see [WriteCase]; "": none
	Run   experiment.Options // of every run
	// Progress is called after each run, never concurrently. It must not keep the report.
	Progress func(*Report)
	// Found, if not nil, is called as soon as the report gains a failure, before Progress and never concurrently.
	// That includes a known case that fails again, and a run that could not be carried out.
	Found func(*Failure)
	// Failed, if not nil, is called for every counted run that failed, even if an earlier one failed in the same way.
	Failed func(Failure)
	// Log, if not nil, is called for each run, in order and never concurrently.
	Log func(Entry)
	// Corpus has no effect. Earlier releases derived some runs from those that were saved in this directory.
	Corpus string
	// Out is where runs in real time are saved while they happen. Those that hold are removed. "": nowhere.
	Out string
}

// Search is how long and in which way a hunt looks. It needs Seeds or For.
type Search struct {
	Seeds     int           `json:"seeds,omitempty"`  // runs of all shards together
	For       time.Duration `json:"for_ns,omitempty"` // after which a shard begins no run, and stops those in real time
	Block     int           `json:"block"`            // runs that guide each other
	Unguided  bool          `json:"unguided,omitempty"`
	KeepGoing bool          `json:"keep_going,omitempty"`
	// ScenarioFile names a file with further scenarios; see docs/reference/scenarios.md.
	ScenarioFile string `json:"scenario_file,omitempty"`
	// Scenarios is a list of names, as on the command line. If it is not empty, every run has one of them.
	Scenarios string `json:"scenarios,omitempty"`
	// Partial means that the hunt is part of a campaign that merges its ledger, and may have little time. It then
	// omits the first round, and needs no minimum of runs, scenarios or faults. A suspect crash state still keeps it from holding.
	Partial bool `json:"partial,omitempty"`
}

// Shard is one of several parts of a hunt, counted from 0. The whole is {0, 1}.
type Shard struct {
	Index int `json:"index"`
	Of    int `json:"of"`
}

// MostShards is how many shards a hunt can have.
const MostShards = 10_000

// Usual returns the default hunt of a world. Its Base lacks a setting.
func Usual(of *subject.Subject, world string) Config {
	base, d := campaign.Defaults(of, world)
	c := Config{Base: base, Search: Search{Seeds: d.HuntRuns, Block: 500}, Shard: Shard{Of: 1}}
	c.Base.Seed = 1
	c.Base.Budget = campaign.SearchBudget(world, base.Budget)
	return c
}

// useDefaults applies and pins the setting's defaults, as if they were flags.
func (c *Config) useDefaults() {
	if !slices.Contains(c.Pinned, "cold-keys") {
		c.Base.ColdKeys = false // a hunt varies the keys and the workload itself
	}
	defaults := c.Base.SettingDefaults()
	if c.Base.Nemesis != "" {
		defaults.Nemesis = ""
	}
	c.Pinned = defaults.Apply(&c.Base, c.Pinned...)
	c.Base.FitZones(c.Pinned...)
}

func (s *Search) bounds(shard Shard) error {
	return rangecheck.First(
		rangecheck.Range[int]{Flag: "runs", Field: "seeds", Most: 100_000_000}.Check(s.Seeds),
		rangecheck.Range[time.Duration]{Flag: "for", Field: "for_ns", Most: rangecheck.Longest}.Check(s.For),
		rangecheck.Range[int]{Flag: "block", Field: "block", Least: 1, Most: 100_000}.Check(s.Block),
		rangecheck.Range[int]{Flag: "shards", Field: "of", Least: 1, Most: MostShards}.Check(shard.Of),
		rangecheck.Range[int]{Flag: "shard", Field: "index", Most: shard.Of - 1,
			Or: "shards count from 0"}.Check(shard.Index))
}

func (c *Config) validate() error {
	jobs := rangecheck.Range[int]{Flag: "jobs", Most: MostJobs, Or: "0: one per processor; use shards for more"}
	switch err := rangecheck.First(c.bounds(c.Shard), jobs.Check(c.Jobs)); {
	case err != nil:
		return err
	case (c.Seeds == 0) == (c.For == 0):
		return errors.New("a hunt needs either --runs, of at least 1, or --for, and not both")
	case c.Seeds > 0 && (c.Shard.Of-1)*c.Block >= c.Seeds:
		return fmt.Errorf("%s in blocks of %d leave some of %d shards without work: use more --runs, or a smaller --block", textfmt.Plural(c.Seeds, "seed"), c.Block, c.Shard.Of)
	}
	return nil
}

// drawn reports whether a run is independent of all others: the first ones of a block, and then
// two in three.
func (s *Search) drawn(number int) bool {
	i := number % s.Block
	return s.Unguided || i < MostJobs || i%3 != 0
}

// request describes the hunt to the planner, apart from its scenarios.
func (c *Config) request() planner.Request {
	s, usual := experiment.WithNumericQuorums(c.Base), Usual(c.Base.Subject, c.Base.World).Base
	r := planner.Request{Pinned: slices.Clone(c.Pinned), AnyFault: s.Nemesis == "", Continues: c.Partial}
	r.Series = ledger.Series{Scope: campaign.ScopeOf(&s), Name: seriesName}

	// A program may have chosen these without pinning them.
	if s.Rate != usual.Rate {
		r.Pinned = append(r.Pinned, "rate")
	}
	if s.Duration() != usual.Duration() {
		r.Pinned = append(r.Pinned, "duration")
	}

	if !slices.Contains(r.Pinned, "nodes") {
		s.Adjust(experiment.DefaultNodes)
	}
	if !slices.Contains(r.Pinned, "clients") && !experiment.Simulated(s.World) {
		s.Adjust(experiment.AddClients)
	}
	campaign.LightenLoad(&s, r.Pinned)

	if r.AnyFault || nemesis.IsAll(s.Nemesis) {
		r.DefaultFaults = cmp.Or(s.Nemesis, "all")
		s.Nemesis = s.Felt(r.DefaultFaults)
	}
	r.Spec = s
	return r
}
