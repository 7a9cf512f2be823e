// Package matrix runs every setting under every mix of faults with many seeds, and compares the
// verdicts with what is promised. The first run that breaks a cell is saved as its counterexample.
//
// This package is part of assay's implementation. It keeps working for existing programs, but new
// code should not use it; package assay lists the supported API.
package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Mix is a named mix of faults.
type Mix struct{ Name, Nemesis string }

// Mixes are the mixes of faults that every setting is put under in a world. In a simulator, a kill
// would show nothing that a power loss does not. Real worlds have both, because power does not always apply.
func Mixes(world string) []Mix {
	mixes := []Mix{{"none", ""}, {"partition", "partition"}}
	if !experiment.Simulated(world) {
		mixes = append(mixes, MixOf("kill"))
	}
	return append(mixes, MixOf("power"), MixOf("pause"), MixOf("clock"), MixOf("all"))
}

// These mixes destroy the data of a node that may have the only copy, and so show what W buys. The second is for
// fixed members: a node is cut off, and before the partition heals, its disk reverts to an earlier state.
var replaceMix, rollbackMix = MixOf("partition,replace"), Mix{"partition+rollback", "disk:rollback:one,partition:same"}

func losesData(m Mix) bool { return m == replaceMix || m == rollbackMix }

// Config says what to compare.
type Config struct {
	// Base is the spec of every run, but for what a row, a mix and the claims
	// decide. Run i of a cell has the seed Base.Seed + i.
	Base experiment.Spec
	// Pinned names the flags whose values in Base take precedence over the defaults of a setting.
	Pinned []string
	// Settings, Nodes, Grid and Workloads make the rows, see rows.go. Nodes
	// are sizes of the cluster; none: Base.Nodes.
	Settings  []string
	Nodes     []int
	Grid      int
	Workloads []string
	Mixes     []Mix
	// Quorums gives each setting a row per entry, in place of Grid. Unless Nodes were chosen, each
	// entry runs on N nodes, or on more if the setting needs them.
	Quorums []Quorums
	// DefaultNodes means that the user did not choose Nodes, so a setting may replace them; see
	// [experiment.Spec.DefaultNodes].
	DefaultNodes bool
	// Claims to judge, each of the rows whose workload it can be judged of; nil:
	// all that can be judged of any row.
	Claims []checkers.Claim
	Runs   int // a cell
	// Insist: a cell in which no run broke what most runs used to break gets
	// further runs, until one does or they are too many for chance; see
	// sentinel.go.
	Insist bool
	// Aim adds the aimed runs of the catalogue.
	Aim bool
	// ExtendMixes is for default Mixes. It adds a mix in which a node of a quorum store loses its data.
	ExtendMixes bool
	// Prices: measure also what each setting costs, see price.go.
	Prices bool
	// OptionalPrices means that the user did not ask for costs. A failed measurement is then only noted, and
	// a cost run can break a promise only under a fault of the Mixes.
	OptionalPrices bool
	// Recommend means that Claims are what the user needs, so the matrix names the best settings that keep them.
	Recommend bool
	// Command is what makes the table again, for its reader.
	Command string
	// Out takes the run directories of counterexamples; "" for none.
	Out string
	// OneExample limits the simulated runs that are repeated for Out to those that broke a promise, and
	// one other counterexample.
	OneExample bool
	// Workers is how many runs go on at a time; 0: one a processor.
	Workers int
	// Progress is called after each run. Show is called with the growing matrix, of which the
	// first n settings are complete, at the beginning none. Neither is called while another call
	// goes on.
	Progress func(Progress)
	Show     func(m *results.Matrix, n int)
	// Observe receives each ordinary run that tests promises, and any other run that fails, in order and never
	// concurrently. out is nil if the run recorded nothing.
	Observe func(s experiment.Spec, out *trial.Outcome, err error)
	// Announce receives a line for each cell's first run that breaks a promise, once that run is saved.
	Announce func(line string)
	// Building: see experiment.Options.
	Building func(doing string)

	added map[Mix]bool // see [Config.addMixes]

	// Tests replace these; nil means experiment.Execute and campaign.Save.
	save    func(context.Context, experiment.Spec, campaign.SaveOptions) (campaign.Saved, error)
	execute func(context.Context, experiment.Spec, experiment.Options) (*trial.Outcome, error)

	// Profiles is used if Settings is empty.
	//
	// Deprecated: Use Settings.
	Profiles []string
	// Self are the arguments that make the running program a node of the reference store.
	//
	// Deprecated: Pass them to sut.Subject.
	Self []string
}

// Progress is how far a matrix is.
type Progress struct {
	Runs, Of int     // the runs of cells: those that have ended, and all
	Work     float64 // of 1: the runs for counterexamples and prices count too
}

func (p Progress) String() string {
	if p.Runs == p.Of {
		return textfmt.Plural(p.Of, "run") + "; now counterexamples and costs"
	}
	return textfmt.Count(p.Runs) + " of " + textfmt.Plural(p.Of, "run")
}

// Run runs the matrix. The result depends on the config alone, not on timing.
// An error means that it could not be carried out; a run that failed by itself
// is a matter of its cell. If ctx is done early, Run returns its error and the matrix of
// the runs that had ended by then. It also returns both if a promise was broken, or if only the prices
// could not be measured.
func Run(ctx context.Context, c Config) (*results.Matrix, error) {
	c.applyDeprecated()
	if err := c.bounds(); err != nil {
		return nil, err
	}
	if len(c.Mixes) == 0 {
		return nil, errors.New("no mix of faults was given: use at least one, such as none")
	}
	if c.execute == nil {
		c.Base = experiment.WithDiskProbe(ctx, c.Base)
		c.execute = experiment.Execute
	}
	rows, err := c.rows()
	if err != nil {
		return nil, err
	}
	c.addMixes(rows)
	if err := c.affordable(rows, c.pool().Workers()); err != nil {
		return nil, err
	}
	cells := c.cells(rows)
	if fit := tried(cells); len(fit) == 0 {
		s := c.spec(cells[0].row, cells[0].mix)
		return nil, s.Validate()
	}
	if c.save == nil {
		c.save = campaign.Save
	}
	p := sweep{Config: &c, m: c.begin(rows, cells)}
	err = p.run(ctx, rows, cells)
	if err != nil && p.m.ExitStatus() != tally.Broken {
		return nil, err
	}
	return p.m, cmp.Or(err, ctx.Err(), p.priceErr)
}

// spec returns the first run of a cell.
func (c *Config) spec(r row, m Mix) experiment.Spec {
	s := r.spec
	s.Nemesis = m.Nemesis
	if m == rollbackMix {
		step := min(s.During/8, time.Second).Truncate(time.Millisecond)
		s.Nemesis = fmt.Sprintf("disk:rollback:one:%v@0s-%v,partition:same@%v-%v", 4*step, 2*step, step, 7*step)
	}
	s.Adjust(experiment.DropFaults | experiment.AddNodes)
	s.Claims = c.judged(&r)
	return planner.WithDeletesFor(s, s.Claims)
}

func (c *Config) pool() campaign.Pool { return campaign.PoolFor(c.Base.World, c.Workers) }

// fileName returns a mix's part of a directory name. Mixes that differ only in punctuation are numbered.
func (c *Config) fileName(m Mix) string {
	name := experiment.FaultsInName(m.Name)
	similar := xslices.Count(c.Mixes, func(other Mix) bool {
		return other.Name < m.Name && experiment.FaultsInName(other.Name) == name
	})
	if similar == 0 {
		return name
	}
	return fmt.Sprintf("%s_%d", name, similar+1)
}

// unfelt describes the cells that have no runs because their faults do not apply. It removes a mix from c.Mixes
// if it applies to no setting.
func (c *Config) unfelt(cells []*cell) (says string) {
	var left []Mix
	for _, m := range c.Mixes {
		felt, deaf := false, []string{} // the distinct settings to which the mix does not apply
		for _, cl := range cells {
			switch name := cl.row.spec.Setting; {
			case cl.mix != m:
			case cl.applies:
				felt = true
			case !slices.Contains(deaf, name) && (!c.added[m] || losesData(m)):
				deaf = append(deaf, name)
			}
		}
		if felt {
			left = append(left, m)
		}
		switch {
		case !felt:
			says += fmt.Sprintf("; omitted: %s, which applies to no setting", m.Name)
		case len(deaf) > 0:
			says += fmt.Sprintf("; omitted: %s under %s, which does not apply", strings.Join(deaf, ", "), m.Name)
		}
	}
	c.Mixes = left
	return says
}

// begin returns the matrix before the first run.
func (c *Config) begin(rows []row, cells []*cell) *results.Matrix {
	all := c.sizes()
	if c.nodesFollowQuorums() {
		all = xslices.SortedSet(xslices.Map(rows, func(r row) int { return r.spec.Nodes }))
	}
	sizes, others := textfmt.Plural(all[len(all)-1], "node"), ""
	for _, n := range slices.Backward(all[:len(all)-1]) {
		sizes = strconv.Itoa(n) + " or " + sizes
	}
	if n := max(c.Base.N, c.Grid); n != 0 {
		sizes += fmt.Sprintf(", %d replicas of a key", n)
	}
	for _, r := range rows {
		if s := &r.spec; s.N != max(c.Base.N, c.Grid) && s.Nodes != s.N { // nodes were added
			others += fmt.Sprintf("; %s: %d nodes, %d replicas of a key", r.label, s.Nodes, s.N)
		}
	}
	others += c.unfelt(cells)
	seeds := fmt.Sprintf("seeds %d to %d", c.Base.Seed, c.Base.Seed+uint64(c.Runs)-1)
	if c.Runs == 1 {
		seeds = fmt.Sprintf("seed %d", c.Base.Seed)
	}
	runs := textfmt.Plural(c.Runs, "simulated run")
	if !experiment.Simulated(c.Base.World) {
		runs = textfmt.Plural(c.Runs, "run") + " " + experiment.Where(c.Base.World)
	}
	m := &results.Matrix{Subject: c.Base.Subject.Name, Command: c.Command, Simulated: experiment.Simulated(c.Base.World),
		Title: fmt.Sprintf("Claims, checked with %s per setting and mix of faults (%s, %s each, %s%s)",
			runs, sizes, durations(rows), seeds, others)}
	if len(c.Settings) == 1 && len(c.Base.Subject.Settings) > 1 {
		m.Subject += " (" + rows[0].spec.Setting + ")"
	}
	for _, mix := range c.Mixes {
		m.Columns = append(m.Columns, mix.Name)
		if c.explores(mix, rows...) {
			m.Notes = append(m.Notes, "A node loses data in "+mix.Name+
				". The verdict and any recommendation ignore that mix unless --nemesis names it.")
		}
	}
	m.World, m.Ledger = c.Base.World, new(ledger.Ledger)
	for _, r := range rows {
		m.Settings = append(m.Settings, r.label)
		m.Setups = append(m.Setups, c.setup(&r))
	}
	claims := c.claims(rows)
	m.Claims = xslices.Strings(claims)

	// Any run may break these two, whatever was asked for.
	for _, claim := range xslices.AppendNew(claims, checkers.NoCrash, checkers.Assertions) {
		for _, r := range rows {
			if !slices.Contains(m.Claims, string(claim)) || slices.Contains(c.judged(&r), claim) {
				m.Rows = append(m.Rows, results.Row{Group: string(claim), Name: r.label})
			}
		}
	}
	return m
}

// Base returns the spec of a matrix run in the world sim.
func Base(of *subject.Subject) experiment.Spec { return UsualIn(experiment.Sim, of).Base }

// Usual is what a matrix and a go test do in a world unless they are told otherwise. It is
// what can be done in some minutes.
type Usual struct {
	Base   experiment.Spec // of every run, but for its setting and its faults
	Runs   int             // a cell, or a test
	Nodes  []int           // the sizes of the cluster
	Shrink time.Duration   // for the search for a smaller run that fails
}

// UsualIn returns the defaults of a world.
func UsualIn(world string, of *subject.Subject) Usual {
	base, d := campaign.Defaults(of, world)
	return Usual{base, d.Runs, d.Nodes, d.Shrink}
}

// ParseMixes reads a list of mixes. Beside the names of Mixes a mix can be kinds of faults
// with a plus between, as in "replace+partition".
func ParseMixes(list string) ([]Mix, error) { return ParseMixesOf(nil, list) }

// ParseMixesOf is [ParseMixes] with the names of a subject's roles and states. The subject may be nil.
func ParseMixesOf(of *subject.Subject, list string) ([]Mix, error) { return ParseMixesIn(of, "", list) }

// ParseMixesIn is [ParseMixesOf] with the names of the zones in a value of --zones.
func ParseMixesIn(of *subject.Subject, zones, list string) ([]Mix, error) {
	spec := experiment.Spec{Subject: of, Plan: results.Plan{Zones: zones}}
	if of != nil {
		spec.Setting = of.For("")
	}
	if _, err := spec.FaultList(); err != nil { // the zones are invalid
		return nil, err
	}
	all := append(Mixes(experiment.Sim), rollbackMix)
	var out []Mix
	for _, word := range strings.Split(list, ",") {
		word = strings.TrimSpace(word)
		if i := slices.IndexFunc(all, func(m Mix) bool { return m.Name == word }); i >= 0 {
			out = append(out, all[i])
			continue
		}
		spec.Nemesis = strings.ReplaceAll(word, "+", ",")
		if _, err := spec.FaultList(); err != nil {
			names := xslices.Map(all, func(m Mix) string { return m.Name })
			return nil, fmt.Errorf("unknown mix of faults %q: %w; use the mixes %s, or faults joined with +",
				word, err, strings.Join(names, ", "))
		}
		out = append(out, Mix{word, spec.Nemesis})
	}
	return out, nil
}
