package planner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// Abilities are what aimed runs may ask of a subject beyond its ordinary runs.
type Abilities struct {
	Deletes    bool
	ExtraNodes bool // the cluster may have more nodes than a key has replicas

	CompactionSteps, RecoverySteps StepFinder
}

// Probe tries the abilities that a subject may only appear to have, in short runs without faults. For example, the
// HTTP driver assumes a DELETE route. It enters those that do not work as omissions.
func (r *Request) Probe(ctx context.Context, l *ledger.Ledger) (can Abilities) {
	calm := withFaults(r.Spec, nil)
	calm.Claims, calm.Promised = nil, true
	calm.Claims = append(calm.Claimed(), checkers.NoCrash)
	calm.Claims = checkers.SortClaims(calm.Claims)
	calm.Keys, calm.ColdKeys, calm.Burst = 1, false, 0
	calm.Rate = min(cmp.Or(calm.Rate, probeRate), probeRate)
	calm.SetDuration(time.Duration(probeOps / calm.Rate * float64(time.Second)))

	deleting := calm
	deleting.Deletes = 0.2
	setting, _ := calm.Subject.Setting(calm.Setting)                                     // the request is valid
	declared := setting.Deploy != nil || experiment.WorldNamed(calm.World).StateMachines // no driver has assumed it
	switch {
	case r.pins("deletes") || deleting.Validate() != nil:
	case !calm.Subject.Deletes:
		l.Omit("deletes, which the subject does not declare")
	case declared || r.deletesWork(ctx, deleting):
		can.Deletes = true
	case ctx.Err() == nil:
		l.Omit("%s: deletes, because none removed a value in a run without faults", r.scope())
	}

	if larger, ok := r.grown(calm); ok {
		why := r.whyNotLarger(ctx, larger)
		can.ExtraNodes = why == ""
		if why != "" {
			l.Omit("%s: more nodes than N, because a run on %d nodes %s", r.scope(), larger.Nodes, why)
		}
	} else if setting.Quorums != "" && hasFixedSize(calm) && r.replicatesEverywhere(calm) {
		l.Omit("more nodes than N, because the cluster has a fixed size (if it can grow, set scales or MinNodes)")
	}
	can.CompactionSteps, can.RecoverySteps = r.StepFinders(ctx, l)
	return can
}

// The size of a probe.
const probeRate, probeOps = 60, 120

// probe makes a run that shows what the subject does. A crash in it is a violation.
func (r *Request) probe(ctx context.Context, s experiment.Spec, name, doc string) (*trial.Outcome, error) {
	s.Claims, s.Sampled = []checkers.Claim{checkers.NoCrash}, true
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if r.RunProbe == nil {
		return experiment.Execute(ctx, s, r.Options)
	}
	entry := &catalogue.Entry{Scenario: catalogue.Scenario{Name: name, Doc: doc}}
	return r.RunProbe(ctx, Run{Spec: s, Entry: entry, Flags: "the load of " + name, probe: true})
}

// deletesWork reports whether reads found a key absent after it had had a value, and found nothing malformed. A server
// without a DELETE route may acknowledge the request and ignore it, or store an empty value.
func (r *Request) deletesWork(ctx context.Context, s experiment.Spec) bool {
	out, err := r.probe(ctx, s, "delete-probe", "Clients write, delete and read one key, without faults.")
	if out != nil && out.Verdict == checkers.Broken { // The subject has deletes, and a bug.
		return true
	}
	if err != nil {
		return false
	}
	type replica struct {
		key  int32
		node int16
	}
	seen, deleted, removals := map[replica]bool{}, map[int32]bool{}, 0
	for _, op := range out.Run.History.Ops {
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

// whyNotLarger returns why a store is not known to keep N replicas on a larger cluster, or "". A store that was written
// for one size may copy each key to all nodes, and its quorums would then not overlap. It may even crash, so a failure
// on a size that nobody declared is no violation.
func (r *Request) whyNotLarger(ctx context.Context, s experiment.Spec) string {
	setting, _ := s.Subject.Setting(s.Setting) // the spec is valid
	unsized := s
	unsized.N = 0
	byDefault, err := unsized.Deployed()
	deploysN := setting.Deploy != nil && err == nil && byDefault.N != s.N
	if setting.MinNodes > 0 || deploysN {
		return ""
	}
	out, err := experiment.Execute(ctx, s, r.Options)
	run := campaign.Classify(ctx, &s, out, err, nil)
	if err != nil || len(run.Findings) > 0 {
		return "failed without faults (" + run.Reason() + ")"
	}
	elsewhere := func(replica harness.Replica) bool { return replica.Elsewhere }
	if !slices.ContainsFunc(slices.Concat(out.Run.Replicas...), elsewhere) {
		return "did not show that only N nodes hold a key (set MinNodes if they do)"
	}
	return ""
}
