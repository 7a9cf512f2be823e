package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Abilities are what aimed runs may ask of a subject beyond its ordinary runs.
type Abilities struct {
	Deletes    bool
	ExtraNodes bool // the cluster may have more nodes than a key has replicas

	// Steps has the sites at which a procedure creates, truncates, renames or removes a file.
	Steps map[catalogue.Procedure][]harness.Site

	refuted []checkers.Claim // unpromised claims that need no further counterexample
}

// The size of a probe.
const probeRate, probeOps = 60, 120

var (
	deleteProbe = probeEntry("delete-probe", "Clients write, delete and read one key, without faults.")
	// A store that was written for one size may copy each key to all nodes, and its quorums would then not overlap.
	// It may even crash, so a failure on a size that nobody declared is no violation.
	sizeProbe = probeEntry("size-probe", "The cluster has more nodes than N, and no faults.")
)

func probeEntry(name, doc string) *catalogue.Entry {
	return &catalogue.Entry{Scenario: catalogue.Scenario{Name: name, Doc: doc}}
}

// A prober plans the probes of a request.
type prober struct {
	*Request
	ledger *ledger.Ledger
	can    *Abilities
	runs   []Run
}

// Probes returns short runs that try the abilities which a subject may only appear to have. For example, the HTTP
// driver assumes a DELETE route. Their results complete can, and enter what the subject lacks; see [Run.Learn].
func (r *Request) Probes(l *ledger.Ledger, can *Abilities) []Run {
	calm := withFaults(r.Spec, nil)
	calm.Claims, calm.Promised = nil, true
	calm.Claims = checkers.SortClaims(append(calm.Claimed(), checkers.NoCrash))
	calm.Keys, calm.ColdKeys, calm.Burst = 1, false, 0
	calm.Rate = min(cmp.Or(calm.Rate, probeRate), probeRate)
	calm.SetDuration(time.Duration(probeOps / calm.Rate * float64(time.Second)))

	p := &prober{Request: r, ledger: l, can: can}
	p.probeDeletes(calm)
	p.probeSize(calm)
	p.probeSteps()
	return p.runs
}

// add plans a probe. Only a crash in it is a violation, because the subject may lack what it tries.
func (p *prober) add(e *catalogue.Entry, s experiment.Spec, learn func(*Result)) {
	if e != sizeProbe {
		s.Claims, s.Sampled = []checkers.Claim{checkers.NoCrash}, true
	}
	run := Run{Spec: s, Entry: e, Flags: "the load of " + e.Name, Learn: learn}
	run.series = ledger.Series{Scope: p.scope(), Name: e.Name, Extra: true, OneSided: true}
	if _, err := s.Resolve(); err != nil {
		learn(&Result{Err: err})
		return
	}
	p.runs = append(p.runs, run)
}

// lacks enters a feature that can get no run.
func (p *prober) lacks(feature, obstacle string) {
	p.ledger.Plan(ledger.Part(p.scope(), ledger.Feature, feature), ledger.Plan{Obstacle: obstacle})
}

func (p *prober) probeDeletes(s experiment.Spec) {
	s.Deletes = 0.2
	setting, _ := s.Subject.Setting(s.Setting) // the request is valid
	switch {
	case p.pins("deletes") || s.Validate() != nil:
	case !s.Subject.Deletes:
		p.lacks("deletes", "the subject does not declare them")
	case setting.Deploy != nil || experiment.WorldNamed(s.World).StateMachines: // no driver has assumed them
		p.can.Deletes = true
	default:
		p.add(deleteProbe, s, func(r *Result) {
			crashed := r.Status() == tally.Broken // The subject has deletes, and a bug.
			accepted := r.Err == nil && s.Subject.ExplicitDeletes && slices.ContainsFunc(r.Outcome.Run.History.Ops, isDeletion)
			p.can.Deletes = crashed || accepted || (r.Err == nil && deletesWork(r.Outcome.Run.History))
			if !p.can.Deletes {
				p.lacks("deletes", "none removed a value in a run without faults")
			}
		})
	}
}

func isDeletion(op history.Op) bool { return op.F == history.Delete && op.Outcome == history.OK }

// deletesWork reports whether reads found a key absent after it had had a value, and found nothing malformed. A server
// without a DELETE route may acknowledge the request and ignore it, or store an empty value.
func deletesWork(h *history.History) bool {
	if checkers.SeveralValues(h) { // A delete may remove fewer siblings than its client has read, but no others.
		r := checkers.FreshReadsWith(checkers.Options{})(checkers.Input{History: h}, checkers.Budget{})
		removesOnlyItsOwn := r.Verdict == checkers.Held || r.Code == "resurrection"
		return removesOnlyItsOwn && slices.ContainsFunc(h.Ops, isDeletion)
	}
	type replica struct {
		key  int32
		node int16
	}
	seen, deleted, removals := map[replica]bool{}, map[int32]bool{}, 0
	for _, op := range h.Ops {
		at := replica{op.Key, op.Node}
		switch {
		case op.Outcome != history.OK:
		case op.F == history.Delete:
			deleted[op.Key] = true
		case op.F != history.Read:
		case op.Out == history.Garbage:
			return false
		case op.Out != history.Nil:
			seen[at] = true
		case seen[at] && deleted[op.Key]:
			removals++
		}
	}
	return removals > 1
}

// probeSize finds out whether a store keeps N replicas on a larger cluster.
func (p *prober) probeSize(calm experiment.Spec) {
	const feature = "more nodes than N"
	setting, _ := calm.Subject.Setting(calm.Setting) // the spec is valid
	s, ok := p.grown(calm)
	if !ok {
		if setting.Quorums != "" && hasFixedSize(calm) && p.replicatesEverywhere(calm) {
			p.lacks(feature, "the cluster has a fixed size (if it can grow, set scales or MinNodes)")
		}
		return
	}
	unsized := s
	unsized.N = 0
	byDefault, err := unsized.Deployed()
	deploysN := setting.Deploy != nil && err == nil && byDefault.N != s.N
	if deploysN || (setting.Deploy != nil && setting.MinNodes > 0) {
		p.can.ExtraNodes = true
		return
	}
	// A subject file rejects another N if no template passes N to the store.
	otherN := s
	otherN.N = s.Nodes
	declared := setting.MinNodes > 0 && otherN.Validate() == nil
	p.add(sizeProbe, s, func(r *Result) {
		var rows [][]harness.Replica
		if r.Err == nil {
			rows = r.Outcome.Run.Replicas
		}
		partial := slices.ContainsFunc(slices.Concat(rows...), func(x harness.Replica) bool { return x.Elsewhere })
		switch run := fmt.Sprintf("a run on %d nodes", s.Nodes); {
		case !partial && mostCopies(rows) >= s.Nodes:
			p.lacks(feature, run+" left a key on every node")
		case declared, partial && setting.MinNodes > 0: // The aimed runs report any failure on this size.
			p.can.ExtraNodes = true
		case r.Err != nil || r.Outcome.Verdict == checkers.Broken:
			p.lacks(feature, run+" failed without faults ("+r.Reason()+")")
		case !partial:
			p.lacks(feature, run+" did not show that only N nodes hold a key (if they do, use {{n}} or set MinNodes)")
		default:
			p.can.ExtraNodes = true
		}
	})
}

// mostCopies returns the largest number of nodes that hold one key.
func mostCopies(rows [][]harness.Replica) (most int) {
	copies := map[int]int{}
	for _, row := range rows {
		for key, replica := range row {
			if replica.Present {
				copies[key]++
				most = max(most, copies[key])
			}
		}
	}
	return most
}
