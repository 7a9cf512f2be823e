package weak

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// seqStep is what an operation requires of an order. A step that neither expects nor stores a value is ignored.
type seqStep struct {
	call, end       int64
	expects, stores int32 // numbers of values, or none
	previous        int32 // the last required step of its session before it, or none
	differs         bool  // it found any value but the expected one
	optional        bool  // its outcome is unknown
}

func (s *seqStep) ignored() bool { return s.expects == none && s.stores == none }

// leaves returns the value of the register after the step, or none if the step does not determine it.
func (s *seqStep) leaves() int32 {
	if s.stores != none || s.differs {
		return s.stores
	}
	return s.expects
}

// seqProblem has the steps of one key, by place.
type seqProblem struct {
	*register
	steps []seqStep
}

// unwritten numbers the values that no step stores.
func (p seqProblem) unwritten() int32 { return int32(len(p.values)) }

func (p seqProblem) repeated(value int32) bool { return value < p.unwritten() && len(p.of(value)) > 1 }

func newSeqProblem(r *register, opts verdict.Options) seqProblem {
	p := seqProblem{r, make([]seqStep, r.Len())}
	for i, a := range r.accesses {
		o, s := r.At(i), &p.steps[i]
		*s = seqStep{call: o.Call, end: o.End(), expects: none, stores: none, differs: !a.read && opts.Differs(o)}
		if a.wrote {
			s.stores, s.optional = a.value, !o.Acknowledged()
		}
		if a.read {
			s.expects = a.value
		} else if s.differs || (a.wrote && o.F == history.CAS) {
			s.expects = r.number(o.Arg)
			if s.expects == none {
				s.expects = p.unwritten()
			}
		}
	}
	p.link()
	return p
}

// link drops the optional writes that nothing can observe, and orders the steps of each session.
func (p seqProblem) link() {
	blind, expected := false, make([]bool, p.unwritten()+1)
	for _, s := range p.steps {
		blind = blind || s.differs
		if s.expects != none {
			expected[s.expects] = true
		}
	}
	last := slices.Repeat([]int32{none}, p.sessions)
	for i := range p.places() {
		s := &p.steps[i]
		if s.optional && !blind && !expected[s.stores] {
			*s = seqStep{expects: none, stores: none}
		}
		s.previous = last[p.session(i)]
		if !s.ignored() && !s.optional {
			last[p.session(i)] = i
		}
	}
}

// relaxed returns a problem in which no step expects a repeated value. It has an order if p has one, and its search
// hardly branches.
func (p seqProblem) relaxed() seqProblem {
	p.steps = slices.Clone(p.steps)
	for i := range p.steps {
		s := &p.steps[i]
		if s.stores == none && !s.differs && p.repeated(s.expects) {
			s.stores = s.expects // the read still separates its neighbours
		}
		if s.differs || p.repeated(s.expects) {
			s.expects, s.differs = none, false
		}
	}
	p.link()
	return p
}

// seqState is a point in an order.
type seqState struct {
	value int32
	since int64   // an operation that returned before this time cannot have observed the value
	ready []int32 // the steps whose predecessors are placed
}

// allows reports whether a step can take effect.
func (at *seqState) allows(s *seqStep) bool {
	return s.expects == none || (at.since <= s.end && (s.expects == at.value) != s.differs)
}
