package experiment

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// AutoSettle, as the Settle of a spec, gives replicas as long to agree as nodes have to recover, and
// at least 5 s. A single real node has no replication to wait for, so it gets 5 s.
const AutoSettle time.Duration = -math.MaxInt64

const leastAutoSettle = 5 * time.Second

// WaitFlags names the flags of [Spec.Flags] that bound how long a run waits for the system.
func WaitFlags() []string { return waiting.Flags() }

// longestWait is the largest value of such a flag.
const longestWait = 24 * time.Hour

func (s *Spec) boundSettle() error {
	if s.Settle == AutoSettle {
		return nil
	}
	return rangecheck.Range[time.Duration]{Flag: "settle", Field: "settle_ns", Most: longestWait}.Check(s.Settle)
}

// settleFlag is a duration, or "auto".
type settleFlag time.Duration

func (*settleFlag) Type() string { return "duration" }

func (d *settleFlag) String() string {
	if time.Duration(*d) == AutoSettle {
		return "auto"
	}
	return time.Duration(*d).String()
}

func (d *settleFlag) Set(text string) (err error) {
	value := AutoSettle
	if text != "auto" {
		value, err = time.ParseDuration(text)
	}
	*d = settleFlag(value)
	return err
}

// WithWaits returns the spec with the time bounds that it leaves to the setting filled in. A stored
// plan must have them: without them it is read as a plan of an earlier version.
func (s *Spec) WithWaits() Spec {
	var d subject.Deployed
	if s.RecoverWithin == 0 || s.StartTimeout == 0 {
		d, _ = s.Deployed() // an invalid spec gets the defaults, and cannot run
	}
	return s.withWaitsOf(&d)
}

func (s *Spec) withWaitsOf(d *subject.Deployed) Spec {
	filled := *s
	filled.Setting, filled.Profile = s.settingName(), ""
	if !s.fixedPhases {
		filled.RecoverWithin, filled.StartTimeout = s.waits(d)
	}
	if s.Settle == AutoSettle {
		filled.Settle = filled.autoSettle()
	}
	filled.PaceStuck = !s.unpaced && s.needsPacing()
	filled.FullWaits = !s.shortWaits
	filled.ChecksConnections = s.World == Program && !s.trustsConnections
	return filled
}

// autoSettle returns the value of [AutoSettle] for a spec that has its RecoverWithin.
func (s *Spec) autoSettle() time.Duration {
	if s.Nodes == 1 && !Simulated(s.World) {
		return leastAutoSettle
	}
	return max(s.RecoverWithin, leastAutoSettle)
}

// waits returns the bounds in force: those of the spec, of the setting, or the defaults. The default
// for recovery leaves time for several calls to time out.
func (s *Spec) waits(d *subject.Deployed) (recoverWithin, startTimeout time.Duration) {
	return cmp.Or(s.RecoverWithin, d.RecoverWithin, max(harness.DefaultRecoverWithin, 5*s.OpTimeout)),
		cmp.Or(s.StartTimeout, d.StartTimeout, harness.DefaultStartTimeout)
}

// setWaits gives a test its time bounds. They count from when no fault has any effect left, as a very
// slow sync has after it was healed.
func (r *Run) setWaits(t *harness.Test) {
	var lingers time.Duration
	for _, d := range nemesis.Lingering(t.Faults) {
		lingers = max(lingers, d)
	}
	s := &r.spec
	t.Settle = s.Settle + max(0, lingers-s.Recovery)
	t.PaceStuck = s.PaceStuck
	t.ShortWaits = s.shortWaits
	t.TrustConnections = s.trustsConnections && s.World == Program
	t.Unjudged = r.unjudgedWaits()
	if t.KeepClients = s.fixedPhases; !s.fixedPhases {
		t.RecoverWithin, t.StartTimeout = s.RecoverWithin+lingers, s.StartTimeout
	}
	if !s.fixedPhases && !r.setting.NoFailover {
		t.FailoverWithin = s.failovers.bound(r.attempt(), s.RecoverWithin)
	}
}

// unjudgedWaits returns harness.Test.Unjudged. A simulated history must not depend on the claims.
func (r *Run) unjudgedWaits() []harness.Wait {
	if r.world.Simulated || len(r.invariants) > 0 {
		return nil
	}

	all := []harness.Wait{harness.WaitRecovery, harness.WaitReplicas, harness.WaitReads}
	return slices.DeleteFunc(all, func(w harness.Wait) bool {
		return slices.ContainsFunc(r.claims, func(c checkers.Claim) bool { return needsWait(c, w) })
	})
}

func needsWait(c checkers.Claim, w harness.Wait) bool {
	d, _ := checkers.Define(c)
	ofSystem := d.Models == nil
	ofFinalData := checkers.ImpliesDurability(c) || (d.Ending && c != checkers.Recovers && c != checkers.Progresses)

	switch w {
	case harness.WaitRecovery:
		return ofSystem && d.Ending
	case harness.WaitReplicas:
		return ofFinalData || d.Replicas
	}
	ofAgreement := c == checkers.Converges || c == checkers.ConvergesWhenRead || c == checkers.NoPhantoms
	return ofFinalData || (d.Replicas && !ofAgreement)
}

// decisiveClaims returns trial.Options.FailFast. An expected violation must not leave the promises undecided.
func (r *Run) decisiveClaims(o *Options) []checkers.Claim {
	promised := func(c checkers.Claim) bool { return r.deployed.Expect(c).Holds }
	switch {
	case o.FailFastOnAll && slices.ContainsFunc(r.claims, promised):
		return r.Claims()
	case !o.FailFast:
		return nil
	case o.StopOn != nil:
		return o.StopOn
	case r.spec.Claims != nil:
		return nil
	}
	claims := append(r.Claims(), checkers.NoCrash)
	return slices.DeleteFunc(claims, func(c checkers.Claim) bool { return !promised(c) })
}

// needsPacing reports whether harness.Test.PaceStuck can affect the run.
func (s *Spec) needsPacing() bool {
	faults, _ := s.FaultList() // a spec with an invalid list cannot run
	return s.Brief || slices.ContainsFunc(faults, nemesis.Spec.Reconfigures)
}
