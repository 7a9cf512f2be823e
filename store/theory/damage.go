package theory

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

const lastBlock = "at a restart, damage in the last block of the engine's log is indistinguishable from a torn write"

// readDamage records the faults that destroy durable data. all is the union of the list's traits.
func (f *Faults) readDamage(specs []nemesis.Spec, all harness.Traits) {
	rots := 0
	for _, s := range specs {
		t := s.Traits()
		if t.Any(harness.Corrupts | harness.Zeroes) {
			rots++
			f.Bitflip = true
			f.RotSpreads = rots > 1 || s.TargetsGroup() ||
				slices.ContainsFunc([]string{"minority", "majority", "all", "same"}, s.Has)
		}
		switch {
		case t.Any(harness.Truncates):
			f.Amnesia = "a truncated log is indistinguishable from one whose last write was torn"
		case t.Any(harness.RollsBack):
			f.Amnesia = "an older snapshot contains no sign of the later writes"
		case t.Any(harness.IgnoresSyncs) && all.Any(harness.LosesUnsynced):
			f.Amnesia = "a power loss drops writes that the disk falsely reported as durable"
		case t.Any(harness.Zeroes) && (f.Kill || f.DiskFails):
			f.Amnesia = "at a restart, zeros at the end of a log are indistinguishable from a torn write"
		case f.RotSpreads && (f.Kill || f.DiskFails):
			f.Amnesia = lastBlock
		}
	}
}

// damaged revises a promise for the effects of Amnesia and RotSpreads.
func (s Setting) damaged(claim checkers.Claim, f Faults, promise subject.Expectation) subject.Expectation {
	agreement := (claim == checkers.Converges || claim == checkers.ConvergesWhenRead) && s.N > 1
	service := claim == checkers.Available || claim == checkers.Recovers || claim == checkers.ServesBySide
	if s.Engine && f.Bitflip && (f.Kill || f.DiskFails) && f.Amnesia == "" {
		f.Amnesia = lastBlock
	}
	forgetful := s
	forgetful.Fsync = false
	switch {
	case f.Amnesia != "" && !forgetful.expect(claim, f).Holds:
		return breaks("%s: a replica silently loses acknowledged writes", f.Amnesia)
	case f.Amnesia != "" && agreement:
		return breaks("%s: a node may reuse a boot number, and assign one stamp to two values", f.Amnesia)
	case f.RotSpreads && (agreement || service || claim == checkers.NoLostWrites):
		return breaks("several disks may corrupt their copies of one record, which is then permanently unavailable")
	}
	return promise
}
