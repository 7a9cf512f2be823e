package catalogue

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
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
func decodeScenarios(text []byte) (all []Scenario, err error) {
	if len(text) > maxScenarioBytes {
		return nil, errors.New("it is larger than 1 MiB: split it")
	}
	decoder, left := yaml.NewDecoder(bytes.NewReader(text)), maxScenarioValues
	next := func(into *oneOrMore[Scenario]) error {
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
		var document oneOrMore[Scenario]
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
func (s *Scenario) UnmarshalYAML(n *yaml.Node) error { return s.decode(n, nil) }

// A field is where the value of a key goes, and what an error calls its type.
type field struct {
	into any
	want string
}

// decode reads a scenario that may have some further keys.
func (s *Scenario) decode(n *yaml.Node, further map[string]field) error {
	if n.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: expected a list of scenarios, each with a name and faults", n.Line)
	}
	var given map[string]yaml.Node
	if err := n.Decode(&given); err != nil {
		return err
	}
	weight, repeat := "0", "1"
	fields := map[string]field{
		"name":       {&s.Name, "one word"},
		"doc":        {&s.Doc, "a text"},
		"faults":     {(*oneOrMore[words])(&s.Faults), "rows of faults; quote a value that has braces"},
		"tracks":     {(*oneOrMore[words])(&s.Tracks), "rows of patterns; quote one that has braces or several faults"},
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
	maps.Copy(fields, further)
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

// SetFlag parses a value of a scenario's load into s.
func SetFlag(s *experiment.Spec, flag, text string) error {
	value := FlagsOf(s).Lookup(flag).Value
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

// Parse reads a file of scenarios.
func Parse(text []byte, parse FaultParser) (all []Scenario, err error) {
	if all, err = decodeScenarios(text); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errors.New("it has no scenario")
	}
	for i := range all {
		s := &all[i]
		if err := textfmt.CheckName(fmt.Sprint("scenario ", i+1), s.Name); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(all[:i], func(other Scenario) bool { return other.Name == s.Name }) {
			return nil, fmt.Errorf("two scenarios are named %s", s.Name)
		}
		if err := s.parseFields(parse); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
	}
	return all, nil
}

// parseFields validates a decoded scenario, and sets its rows.
func (s *Scenario) parseFields(parse FaultParser) error {
	switch {
	case len(s.Tracks) > 0 && len(s.Faults) > 0:
		return errors.New("it has both faults and tracks: use one of them")
	case len(s.Faults)+len(s.Tracks) == 0 || slices.ContainsFunc(s.Faults, func(row words) bool { return len(row) == 0 }):
		return errors.New("faults needs at least one row, and each row at least one entry")
	case len(s.Faults) > 0 && slices.Contains(s.Faults[0], NoFault):
		return errors.New("the first row of faults cannot have the entry none")
	case s.Weight < 0 || s.Weight > MaxWeight:
		return fmt.Errorf("the weight is %d: use 1 to %d", s.Weight, MaxWeight)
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
	return s.parseRows(parse)
}

func (s *Scenario) parseRows(parse FaultParser) error {
	s.Rows = make([][]nemesis.Spec, len(s.Faults))
	var earlier []string
	for i, row := range s.Faults {
		for _, text := range row {
			entry, err := s.parseEntry(earlier, text, parse)
			if err != nil {
				return err
			}
			s.Rows[i] = append(s.Rows[i], entry)
		}
		if first := slices.IndexFunc(row, func(text string) bool { return text != NoFault }); first >= 0 {
			earlier = append(earlier, row[first])
		}
	}
	for _, flag := range s.Needs {
		if s.Load[flag] == nil {
			return fmt.Errorf("it needs %q, for which its load has no values", flag)
		}
	}
	return s.parseTracks(parse)
}

// parseEntry parses one fault, which may refer to some earlier entries. The zero Spec is none.
func (s *Scenario) parseEntry(earlier []string, text string, parse FaultParser) (nemesis.Spec, error) {
	if text == NoFault {
		return nemesis.Spec{}, nil
	}
	plain, whole := strings.CutSuffix(strings.Replace(text, anyClass, AllFiles, 1), throughout)
	list, err := parse(plain)
	if err != nil && earlier != nil {
		context := strings.NewReplacer(anyClass, AllFiles, throughout, "").Replace(strings.Join(earlier, ","))
		if list, err = parse(context + "," + plain); err == nil {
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
		list[0].When = nemesis.Timing{To: WholePhase}
	}
	return list[0], nil
}

// FlagsOf returns flags that read and write a spec.
func FlagsOf(s *experiment.Spec) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	s.Flags(flags)
	return flags
}
