package experiment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

// record returns what a run directory stores about the run. Values that the spec leaves to the
// setting are filled in.
func (r *Run) record(test *harness.Test) results.Test {
	d := &r.deployed
	t := results.Test{Name: test.Name, World: r.world.Name, System: test.System.Name(), Subject: r.spec.Subject.Name,
		Plan: r.spec.Plan, Theory: r.theory(), Survives: d.Survives}
	t.SubjectFile, t.Emulated = r.spec.Subject.File, r.emulation()
	t.Native = d.Native
	t.N, t.R, t.W, t.Workload, t.Claims = d.N, d.R, d.W, test.Workload.Name, r.Claims()
	t.RejectMasked = r.spec.RejectMasked
	t.OptionalActions = r.spec.OptionalActions
	t.DefaultQuorums = r.setting.Quorums != "" && r.hasDefaultQuorums()
	return t
}

// hasDefaultQuorums reports whether the setting would have the run's R and W if the spec chose neither.
func (r *Run) hasDefaultQuorums() bool {
	if r.spec.R == 0 && r.spec.W == 0 {
		return true
	}
	reads, writes, ok := DefaultQuorums(r.spec)
	return ok && reads == r.deployed.R && writes == r.deployed.W
}

// promiser returns rundir.Theory.By.
func (d *deployment) promiser() string {
	switch {
	case d.setting.Deploy != nil:
		return ""
	case d.setting.Promises == nil:
		return rundir.ByDefault
	}
	return d.given.Subject.Name
}

// theory returns what is expected of each claim that the run checks.
func (r *Run) theory() (all []results.Theory) {
	by := r.promiser()
	for _, c := range withAlwaysChecked(r.claims, r.watchedClaims()) {
		switch x := r.deployed.Expect(c); {
		case slices.Contains(r.informational, c):
			all = append(all, results.Theory{Claim: c, By: by, Reason: x.Reason, Informational: true})
		case c != checkers.Tested && !x.Unsaid:
			var rate subject.Rate
			if r.deployed.Measured != nil {
				_, rate = r.deployed.Measured(c)
			}
			all = append(all, results.Theory{Claim: c, By: by, Promised: x.Holds, Reason: x.Reason, Broken: rate.Broken, Runs: rate.Runs})
		}
	}
	return all
}

// FromRecord returns the spec of a stored run, with the schedule that was drawn for it. Its subject
// must be among the given ones. The spec and its variations may be executed concurrently.
func FromRecord(t results.Test, of []*subject.Subject) (Spec, error) {
	about, err := subject.Named(of, t.Subject)
	if err != nil {
		return Spec{}, err
	}
	s := Spec{Subject: about, World: t.World, Plan: t.Synced().Plan, Programs: t.Programs, fixedPhases: t.RecoverWithin == 0}
	s.stored = true
	s.fixedLoad = true
	s.RejectMasked = t.RejectMasked
	s.OptionalActions = t.OptionalActions
	s.unpaced = !t.PaceStuck && s.needsPacing()
	s.shortWaits = !t.FullWaits && Simulated(t.World)
	s.trustsConnections = !t.ChecksConnections && t.World == Program
	s.failovers = newFailoverLog()
	if t.World != Program {
		s.clientChecks = new(clientLog)
	}
	if t.Subject == "" && t.Schedule != nil {
		s.Nemesis = firstReleaseNemesis(s.Nemesis)
	}
	for _, x := range t.Theory {
		if x.Informational {
			s.informational = append(s.informational, x.Claim)
		}
	}
	if t.Schedule != nil {
		s.copyFaults = true
		if s.Schedule, err = nemesis.Decode(t.Schedule); err != nil {
			return s, err
		}
	}
	s.unsetDerivedQuorums()
	return s, s.Validate()
}

// unsetDerivedQuorums clears R and W if the spec's variations produce them. A record stores the
// quorums that were in force. If they were taken for the user's choice, a variation that changes
// quorums would be rejected, or applied twice.
func (s *Spec) unsetDerivedQuorums() {
	if s.With == "" || cmp.Or(s.checkRanges(), CheckWorld(s.World)) != nil {
		return
	}
	if r, w, ok := DefaultQuorums(*s); ok && r == s.R && w == s.W {
		s.R, s.W = 0, 0
	}
}

// firstReleaseNemesis spells out what "all" meant in the first release, whose records name no
// subject. Its schedules have none of the kinds that were added later.
func firstReleaseNemesis(list string) string {
	entries := strings.Split(list, ",")
	for i, entry := range entries {
		if entry = strings.TrimSpace(entry); entry == "all" || entry == "mix" {
			entries[i] = "partition,kill,pause,clock"
		}
	}
	return strings.Join(entries, ",")
}

// FromFailure is [FromRecord] for a known failure or regression case. It runs the programs as they
// are built now, since its purpose is to show whether an edit has fixed them. A plan of an earlier
// version waits for readiness and recovery as current runs do, so its history may differ.
func FromFailure(t results.Test, of *subject.Subject) (Spec, error) {
	t.Programs = results.Programs{}
	s, err := FromRecord(t, []*subject.Subject{of})
	s.fixedPhases = false
	s.stored = false
	s.RejectMasked = false // These faults have sufficed for a failure.
	return s.WithWaits(), err
}
