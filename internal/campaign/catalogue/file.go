package catalogue

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// The limits of a scenario file.
const (
	maxScenarios      = 1000
	maxScenarioBytes  = 1 << 20
	maxScenarioValues = 50_000 // with aliases expanded
)

// fitsBudget subtracts the values below n from left, and reports whether there were enough.
func fitsBudget(n *yaml.Node, left *int) bool {
	if *left--; *left < 0 || n.Alias != nil && !fitsBudget(n.Alias, left) {
		return false
	}
	return !slices.ContainsFunc(n.Content, func(c *yaml.Node) bool { return !fitsBudget(c, left) })
}

// oneOrMore is a list in which a single element needs no brackets.
type oneOrMore[T any] []T

type words = oneOrMore[string]

// UnmarshalYAML implements [yaml.Unmarshaler].
func (l *oneOrMore[T]) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.SequenceNode {
		n = &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{n}}
	}
	return n.Decode((*[]T)(l))
}

// decodeScenarios reads the YAML of a scenario file, which has the same spellings as a subject file.
func decodeScenarios(text []byte) (all []mapping, err error) {
	if len(text) > maxScenarioBytes {
		return nil, errors.New("it is larger than 1 MiB: split it")
	}
	decoder, left := yaml.NewDecoder(bytes.NewReader(text)), maxScenarioValues
	next := func(into *oneOrMore[mapping]) error {
		var n yaml.Node
		if err := decoder.Decode(&n); err != nil {
			return err
		}
		if !fitsBudget(&n, &left) {
			return fmt.Errorf("it has more than %s values, with aliases expanded", textfmt.Count(maxScenarioValues))
		}
		return n.Decode(into)
	}
	for {
		var document oneOrMore[mapping]
		if err := next(&document); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			if before, _, found := bytes.Cut(text, []byte("\u00A0")); found {
				line := 1 + bytes.Count(before, []byte("\n"))
				err = fmt.Errorf("%w; line %d has a no-break space (U+00A0): replace it", err, line)
			}
			return nil, err
		}
		if all = append(all, document...); len(all) > maxScenarios {
			return nil, fmt.Errorf("it has more than %s scenarios: split it", textfmt.Count(maxScenarios))
		}
	}
}

// Parse reads a user's file of scenarios.
func Parse(text []byte, parse FaultParser) (all []*Entry, err error) {
	mappings, err := decodeScenarios(text)
	if err != nil {
		return nil, err
	}
	if len(mappings) == 0 {
		return nil, errors.New("it has no scenario")
	}

	for i, m := range mappings {
		e := &Entry{Own: true}
		faults, err := e.decode(m)
		if err != nil {
			return nil, err
		}
		if err := textfmt.CheckName(fmt.Sprint("scenario ", i+1), e.Name); err != nil {
			return nil, err
		}
		if Find(all, e.Name) != nil {
			return nil, fmt.Errorf("two scenarios are named %s", e.Name)
		}

		if err := cmp.Or(e.validate(faults), e.parseTracks(faults, parse), e.validateLoad()); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", e.Name, err)
		}
		all = append(all, e)
	}
	return all, nil
}

// Find returns the entry with a name, or nil.
func Find(all []*Entry, name string) *Entry {
	return xslices.Find(all, func(e *Entry) bool { return e.Name == name })
}

// The largest values of Weight and Repeat.
const maxWeight, maxRepeat = 100, 100

func (e *Entry) validate(f faultTexts) error {
	isEmpty := func(row words) bool { return len(row) == 0 }
	switch {
	case len(f.tracks) > 0 && len(f.rows) > 0:
		return errors.New("it has both faults and tracks: use one of them")
	case len(f.rows)+len(f.tracks) == 0 || slices.ContainsFunc(f.rows, isEmpty):
		return errors.New("faults needs at least one row, and each row at least one entry")
	case len(f.rows) > 0 && slices.Contains(f.rows[0], NoFault):
		return errors.New("the first row of faults cannot have the entry none")
	case e.Weight < 0 || e.Weight > maxWeight:
		return fmt.Errorf("the weight is %d: use 1 to %d", e.Weight, maxWeight)
	case e.Repeat < 1 || e.Repeat > maxRepeat:
		return fmt.Errorf("repeat is %d: use 1 to %d", e.Repeat, maxRepeat)
	case e.Repeat > 1 && e.Frozen:
		return errors.New("frozen faults cannot be repeated: remove repeat or frozen")
	case e.Failover < 0:
		return fmt.Errorf("failover is %v: use a positive duration", e.Failover)
	}
	return e.Shape.validate()
}
