package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Validate returns an error that names the first invalid field and how to correct it.
func (s *Spec) Validate() error {
	_, _, err := s.validate()
	return err
}

// Unfit reports whether the setting cannot run the workload, or a fault does not apply to it.
func (s *Spec) Unfit() bool {
	d, err := s.deploy()
	return err == nil && (d.deployed.Unfit != nil || d.checkFaults() != nil)
}

// validate also returns what it had to derive.
func (s *Spec) validate() (*deployment, []checkers.Claim, error) {
	if _, err := s.setting(); err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(s.checkRanges(), CheckWorld(s.World)); err != nil {
		return nil, nil, err
	}
	d, err := s.deploy()
	if err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(d.checkCluster(), d.checkOverride(), d.checkDelays(), d.checkForks()); err != nil {
		return nil, nil, err
	}
	if err := s.checkZones(d.deployed.System); err != nil {
		return nil, nil, err
	}
	claims := d.selectClaims()
	return d, claims, cmp.Or(s.checkSelection(claims), d.world.checkSystem(d.deployed.System), d.checkLoad(),
		d.checkRequestedClaims(), d.checkWatched(claims),
		d.deployed.Wrong, d.deployed.Unfit, d.checkFaults(), s.FitsMemory(1))
}

func (d *deployment) checkCluster() error {
	if _, err := harness.RolesOf(d.deployed.System, d.given.Nodes); err != nil {
		if d.setting.Quorums != "" && d.given.Nodes == d.deployed.Nodes {
			return fmt.Errorf("%d replicas need %d nodes: %w", d.deployed.N, d.given.Nodes, err)
		}
		return fmt.Errorf("--nodes: %w", err)
	}
	switch n, nodes := d.replicas(), d.given.Nodes; {
	case n < 1 || n > nodes:
		return fmt.Errorf("%d replicas of a key do not fit on %d nodes: use 1 to %d", n, nodes, nodes)
	case d.deployed.N > 0 && n == nodes && d.shrinks():
		return d.checkLeaving()
	}
	return nil
}

// checkLeaving returns an error unless a store that keeps each key on all of its nodes can lose one of them.
func (d *deployment) checkLeaving() error {
	n := d.deployed.N
	if !d.replicatesToMembers() {
		return fmt.Errorf("no node can leave with %d replicas of a key on %d nodes: use %d nodes, or fewer replicas", n, n, n+1)
	}

	// The nodes keep the R and W with which they started.
	if most := max(d.deployed.R, d.deployed.W); most >= n {
		return fmt.Errorf("no node can leave, because a quorum of %d needs all nodes: lower R and W, or omit the fault", most)
	}
	return nil
}

func (d *deployment) checkDelays() error {
	switch s := &d.given; {
	case s.PlainDelays && !d.world.StateMachines:
		return fmt.Errorf("--plain-delays does not work in %s, only in %s", label.World(s.World), Sim)
	case (s.TailDelay > 0 || s.Faster > 0 || s.Backlog > 0) && !d.world.StateMachines:
		return fmt.Errorf("--tail-delay, --faster and --backlog work only in the %s world: omit them in %s", Sim, label.World(s.World))
	case s.Preempt && s.World != Program:
		return fmt.Errorf("--preempt works only with --world %s: omit it in the %s world", Program, s.World)
	case s.TailDelay > 0 && s.PlainDelays:
		return errors.New("--tail-delay contradicts --plain-delays: omit one of them")
	case s.TailDelay > 0 && s.TailDelay < sim.DefaultLatency.Median:
		return fmt.Errorf("--tail-delay %v is below the median delay: use at least %v", s.TailDelay, sim.DefaultLatency.Median)
	}
	return nil
}

func (d *deployment) checkForks() error {
	if len(d.given.Forks) > 0 && !d.world.Simulated {
		return fmt.Errorf("the run has forks, which need a simulated world, not %s", d.given.World)
	}
	return harness.CheckForks(d.given.Forks)
}

func isAboutFeeds(c checkers.Claim) bool { return slices.Contains(checkers.FeedClaims(), c) }

// Stops reports whether a violation of the claim can end a run; see rundir.Plan.StopOn.
func Stops(c checkers.Claim) bool {
	return checkers.IsLevel(c) || isAboutFeeds(c) || slices.Contains([]checkers.Claim{checkers.Linearizable,
		checkers.Recovers, checkers.NoCrash, checkers.NoForbiddenLog, checkers.Invariants, checkers.Assertions}, c)
}

func (s *Spec) checkSelection(claims []checkers.Claim) error {
	for _, c := range s.StopOn {
		if !Stops(c) {
			return fmt.Errorf("--stop-on: %s is decided only at the end of a run; these are not: %s", c,
				checkers.ListClaims(slices.DeleteFunc(checkers.Claims(), func(c checkers.Claim) bool { return !Stops(c) })))
		}
	}
	switch {
	case s.StopOnViolation && !slices.Contains(claims, checkers.Linearizable) &&
		!slices.ContainsFunc(claims, checkers.IsLevel) && !slices.ContainsFunc(claims, isAboutFeeds):
		return fmt.Errorf("--stop-on-violation needs %s or an isolation level among the claims, "+
			"or one about watches or revisions", checkers.Linearizable)
	case (len(s.StopOn) > 0 || s.Brief) && !Simulated(s.World):
		return fmt.Errorf("--stop-on and --brief need a simulated world: use --stop-on-violation in the %s world", s.World)
	case len(claims) == 0:
		return fmt.Errorf("the setting %s claims nothing under these faults: choose claims with --claims", s.Setting)
	}
	return nil
}

func (d *deployment) checkRequestedClaims() error {
	for _, c := range d.given.Claims {
		if w := &d.workload; !w.CanJudge(c) {
			return fmt.Errorf("the claim %s cannot be checked on the workload %s; these can: %s",
				c, w.Name, checkers.ListClaims(w.Judgeable()))
		}
	}
	return nil
}
