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
	"github.com/assay-chaos/assay/nemesis"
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
	weight, repeat := "0", "1"
	fields := map[string]struct {
		into any
		want string
	}{
		"name":       {&s.Name, "one word"},
		"doc":        {&s.Doc, "a text"},
		"faults":     {(*oneOrMore[words])(&s.Faults), "rows of faults; quote a value that has braces"},
		"load":       {&s.Load, "a mapping that gives each flag once, with a value or a list of values"},
		"needs":      {&s.Needs, "a list of flags"},
		"shape":      {&s.Shape, "one word"},
		"weight":     {&weight, "a whole number"},
		"repeat":     {&repeat, "a whole number"},
		"failover":   {&s.Failover, "a duration with a unit, such as 2s"},
		"frozen":     {&s.Frozen, "true or false"},
		"optional":   {&s.Optional, "true or false"},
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
	if s.Repeat, err = strconv.Atoi(repeat); err != nil {
		return fmt.Errorf("line %d: repeat is %q: use a whole number", given["repeat"].Line, repeat)
	}
	return nil
}

// parseFlag parses a value of a scenario's load into s.
func parseFlag(s *experiment.Spec, flag, text string) error {
	value := flagsOf(s).Lookup(flag).Value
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
		return nil
	case want == "" || errors.As(err, &outside):
		return fmt.Errorf("%s is %q: %w", flag, text, err)
	}
	return fmt.Errorf("%s is %q: use %s", flag, text, want)
}

// parseScenarios reads a file of scenarios.
func parseScenarios(text []byte, opens bool, parse faultParser) (all []scenario, err error) {
	if all, err = decodeScenarios(text); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errors.New("it has no scenario")
	}
	for i := range all {
		s := &all[i]
		s.opens = opens
		if err := textfmt.CheckName(fmt.Sprint("scenario ", i+1), s.Name); err != nil {
			return nil, err
		}
		if slices.Contains(namesOf(all[:i]), s.Name) {
			return nil, fmt.Errorf("two scenarios are named %s", s.Name)
		}
		if err := s.parseFields(parse); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
	}
	return all, nil
}

// parseFields validates a decoded scenario, and sets its rows and values.
func (s *scenario) parseFields(parse faultParser) error {
	switch {
	case len(s.Faults) == 0 || slices.ContainsFunc(s.Faults, func(row words) bool { return len(row) == 0 }):
		return errors.New("faults needs at least one row, and each row at least one entry")
	case slices.Contains(s.Faults[0], noFault):
		return errors.New("the first row of faults cannot have the entry none")
	case s.Weight < 0 || s.Weight > maxWeight:
		return fmt.Errorf("the weight is %d: use 1 to %d", s.Weight, maxWeight)
	case s.Repeat < 1 || s.Repeat > maxRepeat:
		return fmt.Errorf("repeat is %d: use 1 to %d", s.Repeat, maxRepeat)
	case s.Repeat > 1 && s.Frozen:
		return errors.New("frozen faults cannot be repeated: remove repeat or frozen")
	case s.Failover < 0:
		return fmt.Errorf("failover is %v: use a positive duration", s.Failover)
	}
	if err := s.Shape.validate(); err != nil {
		return err
	}
	s.rows = make([][]nemesis.Spec, len(s.Faults))
	for i, row := range s.Faults {
		for _, text := range row {
			entry, err := s.parseEntry(i, text, parse)
			if err != nil {
				return err
			}
			s.rows[i] = append(s.rows[i], entry)
		}
	}
	if err := s.parseLoad(); err != nil {
		return fmt.Errorf("load: %w", err)
	}
	for _, flag := range s.Needs {
		if s.Load[flag] == nil {
			return fmt.Errorf("it needs %q, for which its load has no values", flag)
		}
	}
	return nil
}

func (s *scenario) parseLoad() error {
	s.values = map[string][]value{}
	for _, flag := range slices.Sorted(maps.Keys(s.Load)) {
		p, err := parameterNamed(flag)
		if err != nil {
			return err
		}
		if len(s.Load[flag]) == 0 {
			return fmt.Errorf("%s has no value", flag)
		}
		for _, text := range s.Load[flag] {
			v, err := p.parse(text)
			if err != nil {
				return err
			}
			s.values[flag] = append(s.values[flag], v)
		}
	}
	return nil
}

// parseEntry parses one fault of a row. The zero Spec is none.
func (s *scenario) parseEntry(row int, text string, parse faultParser) (nemesis.Spec, error) {
	if text == noFault {
		return nemesis.Spec{}, nil
	}
	plain, whole := strings.CutSuffix(strings.Replace(text, anyClass, allFiles, 1), throughout)
	var earlier []string // an entry may refer to those of earlier rows
	for _, r := range s.Faults[:row] {
		if i := slices.IndexFunc(r, func(e string) bool { return e != noFault }); i >= 0 {
			earlier = append(earlier, strings.TrimSuffix(strings.Replace(r[i], anyClass, allFiles, 1), throughout))
		}
	}
	list, err := parse(plain)
	if err != nil && earlier != nil {
		if list, err = parse(strings.Join(append(earlier, plain), ",")); err == nil {
			list = list[min(len(earlier), len(list)):]
		}
	}
	switch {
	case err != nil:
		return nemesis.Spec{}, err
	case len(list) != 1:
		return nemesis.Spec{}, fmt.Errorf("%q is not a single fault: give each fault its own entry", text)
	case whole && s.Frozen: // it stays in any case
		list[0].When = nemesis.Timing{Times: 1}
	case whole:
		list[0].When = nemesis.Timing{To: wholePhase}
	}
	return list[0], nil
}
