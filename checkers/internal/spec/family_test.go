package spec

import (
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/view"
)

// An oracle reports whether an input violates a claim.
type oracle func(checkers.Input) bool

// A family is a kind of input, with the definitions of the claims that apply to it.
type family struct {
	name string
	// options interpret the operations. The model is empty for claims about the system.
	options checkers.Options
	// configure, if not nil, sets further options.
	configure func(*checkers.JudgeOptions)
	oracles   map[checkers.Claim]oracle
	// small yields every input up to a size.
	small iter.Seq[checkers.Input]
	// random returns an input of about n operations, which often has a violation. The oracles are given
	// up to randomSize operations, and the laws hundreds.
	random     func(r *rand.Rand, n int) checkers.Input
	randomSize int
	// approximate gives, for each claim that the laws allow to be unknown within its budget, the reason.
	approximate map[checkers.Claim]string
	// untimed adds a copy without times of every fourth random history.
	untimed bool
	// vacuous, if not nil, is the family's own rule for [family.nothingToCheck].
	vacuous func(checkers.Claim, checkers.Input) bool
	// correct, if not nil, reports whether an input violates no claim. It replaces the oracles in
	// [family.nothingToCheck], which also receives inputs that are too large for them.
	correct func(checkers.Input) bool
	// phantom is the oracle of no-phantoms, for a family that does not compare that claim itself.
	phantom oracle
	// inconclusive, if not nil, accepts the inputs whose ending fits both a correct and a faulty system.
	inconclusive func(checkers.Input) bool
}

// families is filled by the init function of each family's file.
var families []family

func (f *family) claims() []checkers.Claim { return slices.Sorted(maps.Keys(f.oracles)) }

// mayBeUnknown reports whether the laws allow a checker to leave a violation undecided. Any may if several
// processes have consecutive operations in one tick.
func (f *family) mayBeUnknown(c checkers.Claim, in checkers.Input) bool {
	ties := view.TiesOf(in.History)
	return f.approximate[c] != "" || (ties != nil && ties.Contested)
}

func (f *family) judgeOptions() checkers.JudgeOptions {
	o := checkers.JudgeOptions{Linearizable: f.options, Fresh: f.options, Values: f.options}
	o.Durability.Options = f.options
	o.Sessions.Options = f.options
	o.Staleness.Options = f.options
	o.Engine = checkers.AssayEngine
	if f.configure != nil {
		f.configure(&o)
	}
	return o
}

// describe formats an input for the message of a failed test.
func describe(in checkers.Input) string {
	var text strings.Builder
	for i, o := range in.History.Ops {
		fmt.Fprintf(&text, "  [%d, %d] key %d, %s: %s\n", o.Call, o.Return, o.Key, o.Outcome, view.Describe(in.History, i))
	}
	if in.Replicas != nil || in.FinalReads != nil {
		fmt.Fprintf(&text, "  replicas %+v, final reads %+v\n", in.Replicas, in.FinalReads)
	}
	return text.String()
}
