// Package catalogue holds what assay knows about breaking stores, as data in the folder scenarios.
//
// Every campaign gets the entries of aimed.yaml through package planner. hunts.yaml has the scenarios that
// only hunts have time for. docs/reference/scenarios.md describes the format.
package catalogue

import (
	"embed"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

//go:embed scenarios/*.yaml
var files embed.FS

// Scenario combines faults and a load that expose one class of bug. Random runs would draw such a
// combination once in several hundred runs.
type Scenario struct {
	Name       string
	Doc        string
	Faults     []words
	Tracks     []words // instead of Faults
	Steps      []Step  // instead of Faults, in built-in scenarios
	Load       map[string]words
	Needs      words
	Shape      Shape
	Weight     int
	Repeat     int
	Failover   time.Duration
	Frozen     bool
	Survivable bool
	Optional   bool

	Rows     [][]nemesis.Spec // Faults, parsed; the zero Spec is none
	Patterns [][]Pattern      // Tracks, parsed
}

// The largest values of Weight and Repeat.
const MaxWeight, maxRepeat = 100, 100

// A FaultParser parses a fault list, which may name the roles and states of the subject.
type FaultParser func(list string) ([]nemesis.Spec, error)

// The words that a scenario adds to the syntax of faults.
const (
	NoFault = "none"
	// throughout is the timing of an episode that lasts as long as the fault phase.
	throughout = "@throughout"
	// anyClass is a file pattern that each run draws from the files of the nodes.
	anyClass = "files={class}"
	// AllFiles stands for anyClass in a parsed entry.
	AllFiles = "files=*"
)

// WholePhase marks the timing [throughout] until a run has drawn its duration.
const WholePhase = time.Duration(1)

// A Shape restricts a scenario to subjects of some size. The zero value allows all.
type Shape string

const (
	singleNode Shape = "single-node"
	multiNode  Shape = "cluster"
)

func (s Shape) validate() error {
	if s != "" && s != singleNode && s != multiNode {
		return fmt.Errorf("shape is %q: use %s or %s", s, singleNode, multiNode)
	}
	return nil
}

// Check returns an error if a subject with so many nodes has another shape.
func (s Shape) Check(nodes int) error {
	switch {
	case s == singleNode && nodes > 1:
		return errors.New("it is for a single node")
	case s == multiNode && nodes == 1:
		return errors.New("it needs several nodes")
	}
	return nil
}

// Repeat lengthens a run so that its fault phase occurs several times, and returns the faults of all repetitions.
// Entries without fixed times continue throughout, and so are not copied.
func Repeat(s *experiment.Spec, list []nemesis.Spec, times int) []nemesis.Spec {
	if times <= 1 {
		return list
	}
	all, period := slices.Clone(list), s.During
	s.SetDuration(s.Duration() * time.Duration(times))
	timed := slices.DeleteFunc(slices.Clone(list), func(f nemesis.Spec) bool { return f.When.To <= WholePhase })
	for i := 1; i < times; i++ {
		all = append(all, Delay(timed, time.Duration(i)*period)...)
	}
	return all
}

// Delay returns a copy of a list in which fixed times are later.
func Delay(list []nemesis.Spec, by time.Duration) []nemesis.Spec {
	later := slices.Clone(list)
	for i := range later {
		if when := &later[i].When; when.To > WholePhase {
			when.From += by
			when.To += by
		}
	}
	return later
}
