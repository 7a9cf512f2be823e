package theory

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/subject"
)

const lastBlock = "at a restart damage in the last block of the engine's log looks like a torn write"

// readDamage notes the faults of a list that take what was durable.
func (f *Faults) readDamage(specs []nemesis.Spec) {
	rots := 0
	for _, s := range specs {
		is := func(variant string) bool { return s.Overlaps(nemesis.Spec{Kind: "disk", Variant: variant}) }
		if is("bitflip") || is("zero") {
			rots++
			f.Bitflip = true
			f.RotSpreads = rots > 1 || slices.ContainsFunc([]string{"minority", "majority", "all", "same"}, s.Has)
		}
		switch {
		case is("truncate"):
			f.Kill, f.Amnesia = true, "a log that was cut short looks like one whose last write was torn"
		case is("rollback"):
			f.Kill, f.Amnesia = true, "nothing in an older snapshot says that there was more"
		case is("lying") && slices.ContainsFunc(specs, func(s nemesis.Spec) bool { return s.Kind == "power" }):
			f.Amnesia = "a loss of power takes what a lying disk has called durable"
		case is("zero") && (f.Kill || f.DiskFails):
			f.Amnesia = "at a restart zeros at the end of a log look like a torn write"
		case f.RotSpreads && (f.Kill || f.DiskFails):
			f.Amnesia = lastBlock
		}
	}
}

// damaged says what is left of a promise that holds but for Amnesia and RotSpreads.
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
		return breaks("%s: a replica forgets what it acknowledged, and does not know", f.Amnesia)
	case f.Amnesia != "" && agreement:
		return breaks("%s: a node may forget that it was started, and give one stamp to two values", f.Amnesia)
	case f.RotSpreads && (agreement || service || claim == checkers.NoLostWrites):
		return breaks("several disks may spoil their copies of one record, which is then refused for good")
	}
	return promise
}
