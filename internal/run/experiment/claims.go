package experiment

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// CanJudge reports whether a claim can be checked on the spec's workload.
func (s *Spec) CanJudge(c checkers.Claim) bool {
	w, err := s.workloadNamed(s.Workload)
	return err == nil && w.CanJudge(c)
}

// AimsAt reports whether the spec's workload is designed to decide a claim.
func (s *Spec) AimsAt(c checkers.Claim) bool {
	w, err := s.workloadNamed(s.Workload)
	return err == nil && w.AimsAt(c)
}

// Incidental reports whether the spec's runs may lack evidence for a claim. That applies to a claim that nobody named,
// if only some runs can decide it, or if it is for another workload of the subject to decide.
func (s *Spec) Incidental(c checkers.Claim) bool {
	if s.Claims != nil {
		return false
	}

	d, _ := checkers.Define(c)
	aims := func(w workloads.Workload) bool { return w.AimsAt(c) }
	return d.Incidental || (!s.AimsAt(c) && slices.ContainsFunc(s.Subject.Offers(), aims))
}

// Judged returns the claims that a matrix checks on the spec's workload, in table order.
func (s *Spec) Judged() []checkers.Claim {
	d, err := s.deploy()
	if err != nil {
		return checkers.UsualClaims()
	}
	return d.matrixClaims()
}

func (d *deployment) matrixClaims() []checkers.Claim {
	all := checkers.UsualClaims()
	if d.workload.Claims != nil {
		all = slices.Concat(d.workload.Claims, d.workload.Also)
	}
	all = checkers.SortClaims(append(all, d.claimedOfSetting()...))
	return slices.DeleteFunc(all, func(c checkers.Claim) bool { return d.deployed.Expect(c).Unsaid })
}

// claimedOfSetting returns what people claim of the setting, if the workload aims at it or can check it as a promise.
func (d *deployment) claimedOfSetting() []checkers.Claim {
	return slices.DeleteFunc(slices.Clone(d.deployed.Claimed), func(c checkers.Claim) bool {
		checkablePromise := d.workload.CanJudge(c) && d.deployed.Expect(c).Holds
		return !d.workload.AimsAt(c) && !checkablePromise
	})
}

// Claimed returns the claims to check. Unless Claims is set, these are what the setting promises
// under the run's faults, and what people claim of the setting or the workload.
func (s *Spec) Claimed() []checkers.Claim {
	d, err := s.deploy()
	if err != nil {
		return s.Claims
	}
	return d.selectClaims()
}

func (d *deployment) selectClaims() []checkers.Claim {
	if d.given.Claims != nil {
		return d.given.Claims
	}
	if d.given.UsesOwnClients() {
		return append(d.watchedClaims(), checkers.NoCrash)
	}
	candidates := d.matrixClaims()
	if d.workload.AimsAt(checkers.ServesBySide) && d.hasPredictableSides() {
		candidates = append(candidates, checkers.ServesBySide)
	}
	// A disk that hangs leaves its node running, so the others may wait for it however long it hangs.
	if d.given.Freeze || slices.ContainsFunc(d.faults, func(f nemesis.Spec) bool { return f.Traits().Any(harness.HangsDisk) }) {
		candidates = append(candidates, checkers.ClaimsWhere(func(c checkers.Definition) bool {
			return c.Stillness != nil && d.workload.AimsAt(c.Claim)
		})...)
	}
	if d.given.scripted() {
		candidates = slices.DeleteFunc(candidates, needsSteadyLoad)
	}
	selected := slices.DeleteFunc(candidates, func(c checkers.Claim) bool { return !d.deployed.Expect(c).Holds })
	switch {
	case d.given.Promised:
	case d.workload.Claims != nil:
		offTarget := func(c checkers.Claim) bool { return !d.workload.AimsAt(c) }
		claimed := slices.DeleteFunc(slices.Clone(d.setting.Claimed), offTarget)
		selected = slices.Concat(selected, d.workload.Claims, claimed)
	default:
		selected = append(selected, d.claimedOfSetting()...)
	}
	if len(selected) == 0 {
		return d.watchedClaims()
	}
	return checkers.SortClaims(selected)
}

// hasPredictableSides reports whether the run has a partition, and theory says what its sides serve.
func (d *deployment) hasPredictableSides() bool {
	if d.deployed.SideReads == 0 {
		return false
	}
	schedule, err := d.drawSchedule()
	return err == nil && slices.ContainsFunc(schedule, func(e harness.Episode) bool {
		p, ok := e.Fault.(harness.Partitioning)
		return ok && p.Partition().Sides() != nil
	})
}

// Informational returns the claims that only the workload adds to the run: the setting neither
// promises nor claims them, and nobody requested them. They are checked and reported, and do not
// affect the verdict. There are none if the setting lists no promises, or if no other claim is left
// to decide the run.
func (s *Spec) Informational() []checkers.Claim {
	d, err := s.deploy()
	if err != nil {
		return nil
	}
	return d.informationalAmong(d.selectClaims())
}

func (d *deployment) informationalAmong(claims []checkers.Claim) []checkers.Claim {
	if d.given.Claims != nil {
		return d.given.informational
	}
	if d.setting.Deploy == nil && d.setting.Promises == nil {
		return nil
	}
	added := slices.DeleteFunc(slices.Clone(claims), func(c checkers.Claim) bool {
		return d.deployed.Expect(c).Holds || slices.Contains(d.deployed.Claimed, c)
	})
	if len(added) == 0 || len(added) == len(claims) {
		return nil
	}
	return added
}

// Answered returns [Spec.Claimed] and the claims that every run checks.
func (s *Spec) Answered() []checkers.Claim { return withAlwaysChecked(s.Claimed(), s.Watched()) }

func withAlwaysChecked(claims, watched []checkers.Claim) []checkers.Claim {
	listed := func(c checkers.Claim) bool { return slices.Contains(claims, c) }
	implicit := slices.DeleteFunc(append(checkers.AlwaysClaims(), watched...), listed)
	return append(implicit, claims...)
}

// Expect returns what is expected of a claim in the run.
func (s *Spec) Expect(c checkers.Claim) (subject.Expectation, error) {
	d, err := s.Deployed()
	if err != nil {
		return subject.Expectation{}, err
	}
	return d.Expect(c), nil
}

// Measured returns how often runs of a matrix broke a claim in this configuration, and the key of
// that rate in the subject's table. The rate is zero if it was never measured.
func (s *Spec) Measured(c checkers.Claim) (key string, r subject.Rate) {
	d, err := s.Deployed()
	if err != nil || d.Measured == nil {
		return "", subject.Rate{}
	}
	return d.Measured(c)
}

// Judging returns the options with which the run's claims are checked.
func (s *Spec) Judging() checkers.JudgeOptions {
	d, err := s.deploy()
	if err != nil {
		return checkers.JudgeOptions{}
	}
	schedule, _ := d.drawSchedule() // if none can be drawn, no fault lingers
	claims := d.selectClaims()
	r := Run{deployment: d, spec: *s, schedule: schedule, claims: claims, informational: d.informationalAmong(claims)}
	return r.judgeOptions()
}

func (r *Run) judgeOptions() checkers.JudgeOptions {
	s, d := &r.spec, &r.deployed
	o := checkers.JudgeOptions{Informational: r.informational, Engine: s.Checker}
	o.SampleKeys = (s.InSeries || s.Sampled) && s.Checker == "" && Simulated(s.World)
	o.Availability.Default = 0.99 // a loaded machine may delay one operation in 100 past its timeout

	// In a simulator, only a fault can explain a failed request, for example through a stale connection. The checker
	// allows for the rare long delays that the simulator records.
	if Simulated(s.World) && s.TailDelay == 0 {
		o.Availability.MinRatio = map[string]float64{history.PhaseBefore: 1}
		if len(r.schedule) == 0 {
			o.Availability.Default = 1
		}
	}

	o.Tested.Kinds = slices.Clone(r.workload.Kinds)
	if r.workload.Judge != nil {
		r.workload.Judge(&o)
	}
	if s.Deletes > 0 && !isStepped(r.schedule) { // Steps may end after a few writes.
		deletion := history.Delete
		if r.removesElements() {
			deletion = history.Remove
		}
		o.Tested.Kinds = append(o.Tested.Kinds, deletion)
	}
	if s.Burst > 1 && s.Rate > 0 {
		o.Tested.Interval = time.Duration(float64(time.Second) / s.Rate)
	}
	o.Tested.FaultKinds, o.Tested.Sampled = make([]string, len(r.faults)), s.Sampled
	o.Tested.RejectMasked = s.RejectMasked && !s.Sampled && !s.InSeries
	o.Tested.OptionalActions = s.OptionalActions && !o.Tested.RejectMasked
	for i, f := range r.faults {
		o.Tested.FaultKinds[i] = f.Told().String()
	}
	o.Recovery.Within, _ = s.waits(d)
	o.Recovery.Lingers, o.Progress.Recovery = nemesis.Lingering(r.schedule), o.Recovery.Within
	if d.SpuriousCAS {
		for _, reading := range []*checkers.Options{&o.Linearizable, &o.Fresh, &o.Values, &o.Durability.Options,
			&o.Sessions.Options, &o.Staleness.Options} {
			reading.FailedCAS = checkers.SpuriousFailedCAS
		}
	}
	if r.workload.NeedsTxn {
		o.Durability.LostUpdates = !d.Expect(checkers.Conserved).Holds
	}
	if d.Survives != nil {
		o.Progress.Survives = *d.Survives
	}
	o.Sides.Read, o.Sides.Write, o.Sides.MayRead = d.SideReads, d.SideWrites, d.SideMayRead
	// The model assumes the same delays on all links, so it does not apply to zones.
	if slices.Contains(r.claims, checkers.BoundedStaleness) && d.Partial && s.longestRoundTrip() == 0 {
		o.Staleness.Model = &checkers.PBS{N: d.N, R: d.R, W: d.W, Seed: s.Seed} // startSim adds the delays
	}
	return o
}
