package hunt

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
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
func decodeScenarios(text []byte) (all []scenario, err error) {
	if len(text) > maxScenarioBytes {
		return nil, errors.New("it is larger than 1 MiB: split it")
	}
	decoder, left := yaml.NewDecoder(bytes.NewReader(text)), maxScenarioValues
	next := func(into *oneOrMore[scenario]) error {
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
		var document oneOrMore[scenario]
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

// UnmarshalYAML implements [yaml.Unmarshaler].
func (s *scenario) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: expected a list of scenarios, each with a name and faults", n.Line)
	}
	var given map[string]yaml.Node
	if err := n.Decode(&given); err != nil {
		return err
	}
	weight := "0"
	fields := map[string]struct {
		into any
		want string
	}{
		"name":       {&s.Name, "one word"},
		"doc":        {&s.Doc, "a text"},
		"faults":     {(*oneOrMore[words])(&s.Faults), "rows of faults; quote a value that has braces"},
		"load":       {&s.Load, "a mapping that gives each flag once, with a value or a list of values"},
		"needs":      {&s.Needs, "a list of flags"},
		"weight":     {&weight, "a whole number"},
		"frozen":     {&s.Frozen, "true or false"},
		"survivable": {&s.Survivable, "true or false"},
	}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		value := given[key]
		switch field, known := fields[key]; {
		case strings.HasPrefix(key, "x-"): // a place for anchors
		case !known:
			return fmt.Errorf("line %d: %w", value.Line, textfmt.Unknown("key", key, slices.Sorted(maps.Keys(fields))))
		case value.Decode(field.into) != nil:
			return fmt.Errorf("line %d: %s must be %s", value.Line, key, field.want)
		}
	}
	var err error
	if s.Weight, err = strconv.Atoi(weight); err != nil {
		return fmt.Errorf("line %d: weight is %q: use a whole number", given["weight"].Line, weight)
	}
	return nil
}

// flagValue checks a value of a scenario's load, and returns it as the flag spells it.
func flagValue(flag, text string) (string, error) {
	value := flagsOf(&experiment.Spec{}).Lookup(flag).Value
	var want string
	switch value.Type() {
	case "bool":
		var truth bool
		if want = "true or false"; (&yaml.Node{Kind: yaml.ScalarNode, Value: text}).Decode(&truth) == nil {
			text = strconv.FormatBool(truth)
		}
	case "int":
		want = "a whole number"
	case "float64":
		want = "a number"
	case "duration":
		want = "a duration with a unit, such as 30s"
	}
	var outside *rangecheck.Error
	switch err := value.Set(text); {
	case err == nil:
		return text, nil
	case want == "" || errors.As(err, &outside):
		return "", fmt.Errorf("%s is %q: %w", flag, text, err)
	}
	return "", fmt.Errorf("%s is %q: use %s", flag, text, want)
}
