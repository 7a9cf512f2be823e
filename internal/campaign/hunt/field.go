package hunt

import (
	"reflect"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A value is one value of a parameter, bound to the field of the plan that it sets.
type value interface {
	applyTo(*experiment.Spec)
	isSetIn(*experiment.Spec) bool
}

// A field is a part of a plan with the type T.
type field[T any] struct {
	flag  string
	get   func(*experiment.Spec) T
	set   func(*experiment.Spec, T)
	parse func(text string) (T, error)
	// real returns the candidates in real time. If it is nil, only scenarios change the field there.
	real func(*swarm) []T
}

// newField returns a field whose values are spelled as those of its flag.
func newField[T any](flag string, get func(*experiment.Spec) T, set func(*experiment.Spec, T)) *field[T] {
	return &field[T]{flag: flag, get: get, set: set, parse: func(text string) (T, error) {
		var s experiment.Spec
		err := catalogue.SetFlag(&s, flag, text)
		return get(&s), err
	}}
}

// fieldAt is newField for a struct field.
func fieldAt[T any](flag string, at func(*experiment.Spec) *T) *field[T] {
	return newField(flag, func(s *experiment.Spec) T { return *at(s) }, func(s *experiment.Spec, v T) { *at(s) = v })
}

func (f *field[T]) values(all ...T) (values []value) {
	for _, v := range all {
		values = append(values, assignment[T]{f, v})
	}
	return values
}

// inRealTime returns the field with candidates for hunts in real time.
func (f field[T]) inRealTime(candidates func(*swarm) []T) *field[T] {
	f.real = candidates
	return &f
}

// among returns a parameter that draws the field from the same values in every simulated hunt.
func (f *field[T]) among(values ...T) parameter {
	return f.from(func(*swarm) []T { return values })
}

// byWorld is like among, with separate values for state machines and for servers.
func (f *field[T]) byWorld(stateMachines, servers []T) parameter {
	return f.either(func(*swarm) []T { return stateMachines }, func(*swarm) []T { return servers })
}

// from returns a parameter whose values depend on the hunt.
func (f *field[T]) from(candidates func(*swarm) []T) parameter {
	return f.either(candidates, candidates)
}

// either is like from, with separate values for state machines and for servers.
func (f *field[T]) either(stateMachines, servers func(*swarm) []T) parameter {
	return parameter{
		flag:     f.flag,
		machines: func(w *swarm) []value { return f.values(stateMachines(w)...) },
		programs: func(w *swarm) []value { return f.values(servers(w)...) },
		realTime: func(w *swarm) []value {
			if f.real == nil {
				return f.values(f.get(&w.base))
			}
			return f.values(f.real(w)...)
		},
		parse: func(text string) (value, error) {
			v, err := f.parse(text)
			return assignment[T]{f, v}, err
		},
	}
}

// assignment implements value.
type assignment[T any] struct {
	field *field[T]
	value T
}

func (a assignment[T]) applyTo(s *experiment.Spec) { a.field.set(s, a.value) }

func (a assignment[T]) isSetIn(s *experiment.Spec) bool {
	return reflect.DeepEqual(a.field.get(s), a.value)
}
