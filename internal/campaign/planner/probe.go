package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Abilities are what aimed runs may ask of a subject beyond its ordinary runs.
type Abilities struct {
	Deletes    bool
	ExtraNodes bool // the cluster may have more nodes than a key has replicas

	// Steps has the sites at which a procedure creates, truncates, renames or removes a file.
	Steps map[catalogue.Procedure][]harness.Site

	failover    time.Duration // how long writes stall when the leader is isolated; 0 if that is unknown
	fileClasses []string      // a pattern for each class of files that the nodes write

	deletesRefused bool // a probe has shown that the store lacks deletes

	values []string // the forms that the store returns intact

	refuted    []checkers.Claim // unpromised claims that need no further counterexample
	onlyProbed bool             // selects the entries that await a probe
}

// The size of a probe.
const probeRate, probeOps = 60, 120

var (
	deleteProbe = probeEntry("delete-probe", "deletes", "Clients write, delete and read one key, without faults.")
	// A store that was written for one size may copy each key to all nodes, and its quorums would then not overlap.
	// It may even crash, so a failure on a size that nobody declared is no violation.
	sizeProbe = probeEntry("size-probe", "a cluster with more nodes than N", "The cluster has more nodes than N, and no faults.")
)

func probeEntry(name, situation, doc string) *catalogue.Entry {
	return &catalogue.Entry{Name: name, Situation: situation, Doc: doc}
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
	p := &prober{Request: r, ledger: l, can: can}
	p.probeBasics()

	general := len(p.runs)
	p.probeSteps("")
	p.probeValues()
	for _, run := range p.runs[general:] {
		run.Entry.Optional = true // as are the entries that need them
	}

	if r.inRealTime() {
		p.lacks("crashes and delays at single messages", "only a simulator controls each message")
	}
	return p.runs
}

// probeBasics plans the probes on which all other runs depend.
func (p *prober) probeBasics() {
	p.probeDeletes(p.calm())
	p.probeSize(p.calm())
}

// calm returns a short run on one key, without faults.
func (p *prober) calm() experiment.Spec {
	s := withFaults(p.Spec, nil)
	s.Keys = 1
	s.ColdKeys = false
	s.Burst = 0
	s.Rate = min(cmp.Or(s.Rate, probeRate), probeRate)
	s.SetDuration(time.Duration(probeOps / s.Rate * float64(time.Second)))
	return s
}

// add plans a probe, which checks the same claims as an aimed run with its faults.
func (p *prober) add(run Run) {
	a := p.fitter(0, Abilities{})
	promises := Promises(&run.Spec)
	promised := slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool { return !promises(c) })
	run.Spec.Claims = checkers.SortClaims(append(a.claims(run.Entry, &mix{promised: promised}), checkers.NoCrash))
	run.Spec.Sampled = true
	run.Flags = "the load of " + run.Entry.Name
	run.series = ledger.Series{
		Scope: p.scope(), Name: run.Entry.Name, Situation: run.Entry.Situation, Extra: true, OneSided: true,
	}

	if _, err := run.Spec.Resolve(); err != nil {
		run.Learn(&Result{Err: err})
		return
	}
	p.runs = append(p.runs, run)
}

// has reports whether a probe has shown a feature, working or not. Otherwise it enters the feature as missing.
func (p *prober) has(feature string, r *Result) bool {
	if r.unsupported == "" && r.Err == nil {
		return true
	}
	p.lacks(feature, cmp.Or(r.unsupported, "the run that prepares them failed or was stopped"))
	return false
}

// lacks enters a feature that can get no run.
func (p *prober) lacks(feature, obstacle string) {
	p.ledger.Plan(ledger.Part(p.scope(), ledger.Feature, feature), ledger.Plan{Obstacle: obstacle})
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
	p.add(Run{
		Spec:        s,
		Entry:       sizeProbe,
		unsupported: func(r *Result) string { return whyNoExtraNodes(r, setting.MinNodes > 0, declared) },
		Learn:       func(r *Result) { p.can.ExtraNodes = p.has(feature, r) },
	})
}

// whyNoExtraNodes returns "" if the store's promises cover the cluster of the size probe. scales means that the subject
// permits other sizes, and declared that it also passes N to the store.
func whyNoExtraNodes(r *Result, scales, declared bool) string {
	var rows [][]harness.Replica
	if r.Err == nil {
		rows = r.Outcome.Run.Replicas
	}
	partial := slices.ContainsFunc(slices.Concat(rows...), func(x harness.Replica) bool { return x.Elsewhere })

	run := fmt.Sprintf("a run on %d nodes", r.Spec.Nodes)
	switch {
	case !partial && mostCopies(rows) >= r.Spec.Nodes:
		return run + " left a key on every node"
	case declared, partial && scales:
		return ""
	case len(r.Findings) > 0:
		return run + " failed without faults (" + r.Reason() + ")"
	case !partial:
		return run + " did not show that only N nodes hold a key (if they do, use {{n}} or set MinNodes)"
	}
	return ""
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
