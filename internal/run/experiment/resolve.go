package experiment

import (
	"cmp"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Run is a valid [Spec] with everything that follows from it. It is immutable.
type Run struct {
	*deployment
	spec     Spec // with its time bounds filled in
	schedule []harness.Episode
	// claims are checked, and informational are those of them that do not affect the verdict.
	claims, informational []checkers.Claim
}

// deployment is the first stage of resolving a spec: its names are looked up and its faults parsed.
// The spec need not be valid yet.
type deployment struct {
	given      Spec
	world      World
	setting    *subject.Setting
	workload   workloads.Workload
	faults     []nemesis.Spec
	deployed   subject.Deployed
	invariants []harness.Invariant
	// drawSchedule is costly, and many questions about a spec do not need it.
	drawSchedule func() ([]harness.Episode, error)
}

// Resolve validates the spec and derives the run that it specifies.
func (s *Spec) Resolve() (*Run, error) {
	d, claims, err := s.validate()
	if err != nil {
		return nil, err
	}
	schedule, err := d.drawSchedule()
	if err == nil && s.copyFaults {
		schedule, err = CopySchedule(schedule)
	}
	if err != nil {
		return nil, err
	}

	spec := d.given.withWaitsOf(&d.deployed)
	spec.LateReads = d.hasLateReads()
	return &Run{deployment: d, spec: spec, schedule: schedule, claims: claims,
		informational: d.informationalAmong(claims)}, nil
}

func (s *Spec) deploy() (d *deployment, err error) {
	d = &deployment{given: WithNumericQuorums(*s), world: WorldNamed(s.World)}
	if d.setting, err = s.setting(); err != nil {
		return nil, err
	}
	if d.given.Nemesis, err = s.canonical(s.Nemesis); err != nil {
		return nil, err
	}
	if d.setting.Nemesis != "" && d.given.Nemesis == "none" {
		d.given.Nemesis = "" // [Spec.Command] prints both alike, so they must be the same run
	}
	if d.deployed, err = s.Subject.Deployed(d.choice()); err != nil {
		return nil, err
	}
	d.invariants = d.setting.Invariants
	d.preferHostClients()
	if d.faults, err = d.given.Plan.FaultList(); err != nil {
		return nil, err
	}
	if d.workload, err = s.Subject.Workload(s.Workload, d.setting); err != nil {
		return nil, err
	}
	listed := d.faults
	d.faults = nemesis.OnNodes(listed, s.Nodes)
	// Promises follow from the faults that can be drawn, which may differ from those listed.
	if drawable := d.drawableFaults(); s.scripted() || !slices.Equal(drawable, listed) {
		narrow, err := d.deployedUnder(drawable)
		if err != nil {
			return nil, err
		}
		d.deployed.Claimed, d.deployed.Expect = narrow.Claimed, narrow.Expect
		if s.scripted() {
			d.deployed.Unfit, d.deployed.Wrong, d.deployed.Measured = narrow.Unfit, narrow.Wrong, nil
		}
	}
	d.drawSchedule = sync.OnceValues(d.newSchedule)
	return d, nil
}

// preferHostClients runs the clients of simulated programs in this process, if the system can.
func (d *deployment) preferHostClients() {
	system, ok := d.deployed.System.(interface {
		OnHost([]harness.Invariant) (harness.System, []harness.Invariant)
	})
	earlierClients := d.given.CachedPrograms && d.given.Programs.Clients != ""
	if !ok || !d.world.Compiled || earlierClients {
		return
	}
	if hosted, invariants := system.OnHost(d.invariants); hosted != nil {
		d.deployed.System, d.invariants = hosted, invariants
	}
}

// choice returns what the spec asks of its subject.
func (d *deployment) choice() subject.Choice {
	s := &d.given
	faults := s.Nemesis
	if s.scripted() {
		faults = nemesis.List(d.prepared())
	}
	return subject.Choice{Subject: s.Subject.Name, Setting: s.settingName(), Workload: s.Workload, Nemesis: faults,
		Nodes: s.Nodes, N: s.N, R: s.R, W: s.W, OpTimeout: s.OpTimeout, With: s.With, Release: s.Release,
		Programs: !d.world.StateMachines, RoundTrip: s.longestRoundTrip()}
}

// replicas returns how many replicas a key has. Without an N, every node is one.
func (d *deployment) replicas() int { return cmp.Or(d.deployed.N, d.given.Nodes) }

// replicatesToMembers reports whether the setting has quorums, and its N is always the number of members.
func (d *deployment) replicatesToMembers() bool {
	return d.setting.Quorums != "" && !declaresN(d.setting)
}

// shrinks reports whether a fault removes a node without replacing it.
func (d *deployment) shrinks() bool {
	if !d.given.scripted() {
		return slices.ContainsFunc(d.faults, nemesis.Spec.Leaves)
	}

	// The order of a script's changes is known, so a node that has joined makes room for one to leave.
	added := 0
	for _, step := range d.given.Script {
		if step.Kind != harness.StepInject {
			continue
		}
		f, _ := d.given.scriptFault(&step) // scriptSchedule reports the error
		if f.Leaves() {
			added--
		} else if f.Kind == "join" {
			added++
		}
		if added < 0 {
			return true
		}
	}
	return false
}

// Deployed returns the subject in the spec's setting, with the spec's cluster size and faults.
func (s *Spec) Deployed() (subject.Deployed, error) {
	d, err := s.deploy()
	if err != nil {
		return subject.Deployed{}, err
	}
	return d.deployed, nil
}

// Spec returns the spec of the run, with its time bounds filled in.
func (r *Run) Spec() Spec { return r.spec }

// Deployed returns the subject as the run deploys it, with what is expected of each claim.
func (r *Run) Deployed() subject.Deployed { return r.deployed }

// Faults returns the entries of the run's fault list.
func (r *Run) Faults() []nemesis.Spec { return slices.Clone(r.faults) }

// Schedule returns the run's fault schedule.
func (r *Run) Schedule() []harness.Episode { return slices.Clone(r.schedule) }

// Claims returns the claims that the run checks, apart from those that every run checks.
func (r *Run) Claims() []checkers.Claim { return slices.Clone(r.claims) }
