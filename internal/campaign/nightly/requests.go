package nightly

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// plan returns the series of a world. It has a request for the headline faults, and then one for each row.
func (n *night) plan(ctx context.Context, world string) *planner.Series {
	series := &planner.Series{Ledger: &n.ledger, Pool: campaign.PoolFor(world, n.cfg.Workers), InTurns: true}
	series.Pool.Drain, series.Pool.Window = true, 2*series.Pool.Workers()-1
	requests, firstSeed, seeds := n.realTimeRequests, realTimeSeeds, 100_000
	if experiment.Simulated(world) {
		requests, firstSeed, seeds = n.simulatedRequests, 0, matrixSeeds
	}
	add := func(r planner.Request, offset int) {
		r.Spec.Seed = n.seed(firstSeed + offset)
		r.Execute = n.executePlanned
		r.Each = func(run planner.Result) bool { return n.notePlanned(ctx, &run) }
		r.Stopped = func(run *planner.Result) { n.noteStopped(ctx, run) }
		series.Add(r)
	}

	// Each request has a range of seeds, which a row shares with its mixes.
	rows := requests()
	headlines := n.headlineRequests(rows)
	size := seeds / (len(headlines) + len(rows))
	for i, r := range headlines {
		add(r, i*size)
	}
	for i, r := range rows {
		first, mixes := (len(headlines)+i)*size, n.mixRequests(r)
		for j, mix := range mixes {
			add(mix, first+(j+1)*size/(len(mixes)+1))
		}
		add(r, first)
	}

	for _, r := range rows {
		planner.ExpectFaults(&n.ledger, r.Spec, cmp.Or(n.cfg.namedFaults(world), "all"))
		r.Spec.Claims = nil
		planner.ExpectPromises(&n.ledger, r.Spec)
	}
	return series
}

// request returns the request for a row's promises.
func (n *night) request(s experiment.Spec) planner.Request {
	checked := checkers.SortClaims(slices.Concat(s.Judged(), s.Claimed()))
	r := planner.Request{Spec: s, Pinned: n.cfg.chosen(new(s)), SeriesName: seriesName, AimAtPromises: true}
	r.Stated = ordinaryClaims(checked)
	r.Budget = planner.Budget{Rounds: 1, Endless: true, Flexible: true}
	if n.cfg.namedFaults(s.World) == "" {
		r.DefaultFaults = "all"
		allFaults := experiment.Simulated(s.World) || nemesis.IsAll(n.cfg.DockerNemesis)
		r.AnyFault = allFaults && s.SettingDefaults().Nemesis == ""
	}
	return r
}

// seriesName gives each fault list a series of its own, so that the others cannot hide its undecided runs.
func seriesName(s *experiment.Spec) string {
	faults := strings.ReplaceAll(cmp.Or(s.Nemesis, noFault), ",", "+")
	return faults + " on " + textfmt.Plural(s.Nodes, "node")
}

// ordinaryClaims returns the claims that every ordinary run is meant to decide.
func ordinaryClaims(claims []checkers.Claim) []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(claims), func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		return d.Incidental && len(claims) > 1
	})
}

// headlineRequests requires each headline fault, and each that the user has named, of the first row that has it.
func (n *night) headlineRequests(rows []planner.Request) (all []planner.Request) {
	var covered []string
	for _, r := range rows {
		named := r.DefaultFaults == "" && !nemesis.IsAll(n.cfg.namedFaults(r.Spec.World))
		faults, _ := r.Spec.FaultList() // an invalid list fails the first run
		faults = slices.DeleteFunc(faults, func(f nemesis.Spec) bool {
			wanted := named || slices.Contains(planner.HeadlineFaults, f.Kind)
			return !wanted || slices.Contains(covered, f.Kind)
		})
		if len(faults) == 0 {
			continue
		}
		for _, f := range faults {
			covered = append(covered, f.Kind)
		}
		r.Spec.Nemesis = nemesis.List(faults)
		r.DefaultFaults = ""
		r.Budget = planner.Budget{Flexible: true}
		all = append(all, r)
	}
	return all
}

// simulatedRequests has each row under all faults. Clusters of five nodes are optional.
func (n *night) simulatedRequests() (rows []planner.Request) {
	for _, nodes := range []int{3, 5} {
		for _, row := range n.cfg.Settings {
			r := n.request(n.simulatedSpec(row, nodes, "all"))
			if nodes == 5 {
				r.Optional = true
				r.Rounds = 0
			}
			rows = append(rows, r)
		}
	}
	return rows
}

// mixRequests returns the ordinary runs of a simulated row under each smaller mix of faults.
func (n *night) mixRequests(row planner.Request) (all []planner.Request) {
	for _, mix := range matrix.Mixes(row.Spec.World) {
		if experiment.Simulated(row.Spec.World) && !nemesis.IsAll(mix.Nemesis) {
			r := row
			r.Spec = n.simulatedSpec(n.cfg.rowOf(&row.Spec), row.Spec.Nodes, mix.Nemesis)
			r.Rounds = 0
			all = append(all, r)
		}
	}
	return all
}

func (n *night) simulatedSpec(row string, nodes int, faults string) experiment.Spec {
	s := n.simulatedBase
	s.Nemesis, s.Nodes = faults, nodes
	n.cfg.choose(&s, row)
	if faults == "" {
		n.cfg.override(&s, "nemesis")
	} else {
		n.cfg.override(&s)
	}
	s.Adjust(experiment.DefaultNodes | experiment.DropFaults)
	if s.Unfit() {
		s.Nemesis = "" // no fault of the mix applies
	}
	s.Claims = []checkers.Claim{experiment.AllClaims}
	s.Adjust(experiment.AddNodes)
	return s
}

// realTimeRequests are optional, because a short nightly run has time for only a few rows.
func (n *night) realTimeRequests() (rows []planner.Request) {
	for _, row := range n.realTimeOrder() {
		r := n.request(n.realTimeSpec(row))
		r.Optional = true
		rows = append(rows, r)
	}
	return rows
}
