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

	refuted []checkers.Claim // unpromised claims that need no further counterexample
}

// A Topic is what some probes find out. They are made when a run first depends on them, because on a large server they
// cost as much as the runs that find most bugs.
type Topic string

// The topics. Every run of a scenario depends on the basics.
const (
	Basics    Topic = "basics"  // deletes, and the size of the cluster
	Details   Topic = "details" // the steps of procedures, and the forms of values
	elections Topic = "elections"
	files     Topic = "files"
)

// knowledge returns the abilities for a run that depends on a topic.
type knowledge func(Topic) Abilities

// known is the knowledge of a subject whose abilities are given.
func (can Abilities) known(Topic) Abilities { return can }

// abilities returns what the runs of the plan have shown so far.
func (p *Plan) abilities() Abilities {
	can := p.shared.can
	can.refuted = p.refuted
	return can
}

// LacksDeletes reports whether a probe has found that the store has no deletes.
func (p *Plan) LacksDeletes() bool { return p.shared.can.deletesRefused }

// planProbes enters the probes of a topic, unless it has done so before.
func (p *Plan) planProbes(of Topic) {
	if _, planned := p.probes[of]; planned {
		return
	}

	p.probes[of] = nil
	for _, run := range p.sequence.Main().Probes(of, p.ledger, &p.shared.can) {
		if p.enter(&run, true) {
			p.probes[of] = append(p.probes[of], run)
			p.shared.probing[of]++
		}
	}
}

// unknown returns a topic unless all runs on which it depends have ended, and otherwise "". It plans its probes.
func (p *Plan) unknown(of Topic) Topic {
	p.planProbes(of)
	awaitsOrdinary := of == Basics && p.compares() && p.ended < len(p.shares)
	if p.shared.probing[of] > 0 || awaitsOrdinary {
		return of
	}
	return ""
}

// nextProbe returns a probe of a topic that has not started.
func (p *Plan) nextProbe(of Topic, admits func(*Run) bool) (Run, bool) {
	for i, run := range p.probes[of] {
		if admits(&run) {
			p.probes[of] = slices.Delete(p.probes[of], i, i+1)
			return run, true
		}
	}
	return Run{}, false
}

// extendProbe queues a probe without faults again, with more time, if the store began to serve too late for it. A store
// may report that it is ready before it has a leader, and its refusals then say nothing about what the probe tries.
func (p *Plan) extendProbe(run Run, r *Result) (queued bool) {
	if run.extended || run.Spec.Nemesis != "" || r.Outcome == nil || r.Err != nil || len(r.Findings) > 0 {
		return false
	}

	wait := cmp.Or(run.Spec.RecoverWithin, harness.DefaultRecoverWithin)
	if ops := sinceFirstServed(r.Outcome.Run); len(ops) > 0 {
		wait = time.Duration(ops[0].Call)
	}
	if wait <= run.Spec.Duration()/2 {
		return false
	}

	run.extended = true
	run.alone = false
	run.Spec.SetDuration((wait + 2*run.Spec.Duration()).Round(time.Second))
	p.ledger.Plan(run.series, ledger.Plan{Planned: 1})
	p.probes[run.topic] = append(p.probes[run.topic], run)
	return true
}

// sinceFirstServed returns the operations of a run without those that were called before it served any.
func sinceFirstServed(run *harness.Result) []history.Op {
	if first := slices.IndexFunc(run.History.Ops, isServed); first >= 0 {
		return run.History.Ops[first:]
	}
	return nil
}

// The size of a probe.
const probeRate, probeOps = 60, 120

var (
	deleteProbe = probeEntry("delete-probe", "deletes", "Clients write, delete and read one key, without faults.")
	// A store that was written for one size may copy each key to all nodes, and its quorums would then not overlap.
	sizeProbe = probeEntry("size-probe", "a cluster with more nodes than N", "The cluster has more nodes than N, and no faults.")
)

func probeEntry(name, situation, doc string) *catalogue.Entry {
	return &catalogue.Entry{Name: name, Situation: situation, Doc: doc}
}

// A prober plans the probes of a topic.
type prober struct {
	*Space
	ledger *ledger.Ledger
	can    *Abilities
	runs   []Run
}

// Probes returns short runs that try the abilities which a subject may only appear to have. For example, the HTTP
// driver assumes a DELETE route. Their results complete can, and enter what the subject lacks; see [Run.Learn].
func (w *Space) Probes(of Topic, l *ledger.Ledger, can *Abilities) []Run {
	p := &prober{Space: w, ledger: l, can: can}
	switch of {
	case Basics:
		p.probeDeletes(p.calm())
		p.probeSize(p.calm())
	case Details:
		p.probeSteps()
		p.probeValues()
	case elections:
		p.probeElection()
	case files:
		p.probeFiles()
	}

	if of == Details && !w.repeatable() {
		p.lacks("crashes and delays at single messages", "only a simulator controls each message")
	}
	for i := range p.runs {
		p.runs[i].topic = of
		if of == Details {
			p.runs[i].Entry.Optional = true // as are the entries that need them
		}
	}
	return p.runs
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
	a := p.fitter(0, Abilities{}.known)
	promises := Promises(&run.Spec)
	promised := slices.DeleteFunc(slices.Clone(a.wanted), func(c checkers.Claim) bool { return !promises(c) })
	run.Spec.Claims = checkers.SortClaims(append(a.claims(run.Entry, &mix{promised: promised}), checkers.NoCrash))
	p.addChecking(run)
}

// addChecking plans a probe that checks the claims of its spec.
func (p *prober) addChecking(run Run) {
	run.Spec.Sampled = true
	run.space = p.Space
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
	if r.Excuse.Kind == "" && r.Err == nil {
		return true
	}
	p.lacks(feature, cmp.Or(r.Excuse.Reason, "the run that prepares them failed or was stopped"))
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

	// A store that was written for one size may crash on another, and nothing excuses a crash.
	if setting.MinNodes == 0 {
		p.lacks(feature, "the subject does not declare that its cluster can grow (set scales or MinNodes)")
		return
	}

	// A subject file rejects another N if no template passes N to the store.
	otherN := s
	otherN.N = s.Nodes
	passesN := otherN.Validate() == nil
	p.add(Run{
		Spec:    s,
		Entry:   sizeProbe,
		lacking: func(r *Result) ledger.Excuse { return excuseIf(ledger.FullCopies, whyNoExtraNodes(r, passesN)) },
		Learn:   func(r *Result) { p.can.ExtraNodes = p.has(feature, r) },
	})
}

// excuseIf returns an excuse, unless its reason is "".
func excuseIf(kind ledger.ExcuseKind, reason string) ledger.Excuse {
	if reason == "" {
		return ledger.Excuse{}
	}
	return ledger.Excuse{Kind: kind, Reason: reason}
}

// whyNoExtraNodes returns "" if the store's promises cover the cluster of the size probe. passesN means that the subject
// passes N to the store.
func whyNoExtraNodes(r *Result, passesN bool) string {
	var rows [][]harness.Replica
	if r.Err == nil {
		rows = r.Outcome.Run.Replicas
	}
	partial := slices.ContainsFunc(slices.Concat(rows...), func(x harness.Replica) bool { return x.Elsewhere })

	run := fmt.Sprintf("a run on %d nodes", r.Spec.Nodes)
	switch {
	case !partial && mostCopies(rows) >= r.Spec.Nodes:
		return run + " left a key on every node"
	case passesN, partial:
		return ""
	}
	return run + " did not show that only N nodes hold a key (if they do, use {{n}})"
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
