package experiment

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/results/subject"
)

// This file chooses the claims that are judged of a run, and says what theory
// expects of them.

// Judged are the claims that a matrix judges of the run's workload, in their
// order.
func (s *Spec) Judged() []checkers.Claim {
	all := checkers.UsualClaims()
	if w, err := s.what(); err == nil && w.Claims != nil {
		all = w.Judgeable()
	}
	d, err := s.Deployed()
	if err != nil {
		return all
	}
	// What is said of the setting is judged, also where few speak of such a claim.
	for _, c := range d.Claimed {
		if s.CanJudge(c) {
			all = append(all, c)
		}
	}
	return slices.DeleteFunc(checkers.SortClaims(all), func(c checkers.Claim) bool { return d.Expect(c).Unsaid })
}

// CanJudge says whether a claim can be judged of the run's workload.
func (s *Spec) CanJudge(c checkers.Claim) bool {
	w, err := s.what()
	return err == nil && w.CanJudge(c)
}

// Claimed gives the claims to judge: those that were asked for, or what people
// claim of the setting or the workload, and what theory promises of the setting
// under the run's faults.
func (s *Spec) Claimed() []checkers.Claim {
	if s.Claims != nil {
		return s.Claims
	}
	d, err := s.Deployed()
	if err != nil {
		return nil
	}
	w, err := s.what()
	if err != nil {
		return nil
	}
	said := w.Claims
	if said == nil {
		said = slices.DeleteFunc(slices.Clone(d.Claimed), func(c checkers.Claim) bool { return !w.CanJudge(c) })
	}
	candidates := s.Judged()
	if s.CanJudge(checkers.ServesBySide) && s.keepsApart(&d) {
		candidates = append(candidates, checkers.ServesBySide)
	}
	if s.Freeze {
		candidates = append(candidates, checkers.ClaimsWhere(func(d checkers.Definition) bool { return d.Stillness != nil && s.CanJudge(d.Claim) })...)
	}
	promised := slices.DeleteFunc(slices.Clone(candidates), func(c checkers.Claim) bool { return !d.Expect(c).Holds })
	if s.Promised {
		return checkers.SortClaims(promised)
	}
	return checkers.SortClaims(append(promised, said...))
}

// Informational returns the claims that only the workload adds to the run: the setting neither
// promises nor claims them, and nobody requested them. They are checked and reported, and do not
// affect the verdict. There are none if the setting lists no promises, or if no other claim is left
// to decide the run.
func (s *Spec) Informational() []checkers.Claim {
	if s.Claims != nil {
		return s.informational
	}
	set, err := s.setting()
	if err != nil || set.Deploy == nil && set.Promises == nil {
		return nil
	}
	d, err := s.Deployed()
	if err != nil {
		return nil
	}
	all := s.Claimed()
	added := slices.DeleteFunc(slices.Clone(all), func(c checkers.Claim) bool { return d.Expect(c).Holds || slices.Contains(d.Claimed, c) })
	if len(added) == 0 || len(added) == len(all) {
		return nil
	}
	return added
}

// Answered gives the claims that the run will have an answer to.
func (s *Spec) Answered() []checkers.Claim {
	asked := s.Claimed()
	return append(slices.DeleteFunc(checkers.AlwaysClaims(), func(c checkers.Claim) bool { return slices.Contains(asked, c) }), asked...)
}

// keepsApart says that it can be predicted what the sides of partitions serve, and
// that the run has such a partition.
func (s *Spec) keepsApart(d *subject.Deployed) bool {
	if d.SideReads == 0 {
		return false
	}
	faults, err := s.Faults()
	return err == nil && slices.ContainsFunc(faults, func(e harness.Episode) bool {
		p, ok := e.Fault.(harness.Partitioning)
		return ok && p.Partition().Sides() != nil
	})
}

// Measured reports how often runs of a claims matrix broke a claim about this
// configuration under these faults, and how the table of such rates calls the case; the
// zero Rate where nobody knows.
func (s *Spec) Measured(c checkers.Claim) (key string, r subject.Rate) {
	d, err := s.Deployed()
	if err != nil || d.Measured == nil {
		return "", subject.Rate{}
	}
	return d.Measured(c)
}

// Expect says what theory expects of a claim about the run.
func (s *Spec) Expect(c checkers.Claim) (subject.Expectation, error) {
	d, err := s.Deployed()
	if err != nil {
		return subject.Expectation{}, err
	}
	return d.Expect(c), nil
}

// theory is what is expected of each claim that is judged.
func (s *Spec) theory(d *subject.Deployed) []results.Theory {
	by := s.Subject.Name // the setting has a list of promises
	switch set, err := s.setting(); {
	case err != nil:
	case set.Deploy != nil:
		by = ""
	case set.Promises == nil:
		by = rundir.ByDefault
	}
	var all []results.Theory
	informational := s.Informational()
	for _, c := range s.Answered() {
		x := d.Expect(c)
		if slices.Contains(informational, c) {
			all = append(all, results.Theory{Claim: c, By: by, Reason: x.Reason, Informational: true})
			continue
		}
		if c == checkers.Tested || x.Unsaid {
			continue // it is about the run, or there is nothing to tell of it
		}
		var rate subject.Rate
		if d.Measured != nil {
			_, rate = d.Measured(c)
		}
		all = append(all, results.Theory{Claim: c, By: by, Promised: x.Holds, Reason: x.Reason, Broken: rate.Broken, Runs: rate.Runs})
	}
	return all
}
