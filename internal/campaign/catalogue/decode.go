package catalogue

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A mapping has the keys of one scenario, with their values not yet decoded.
type mapping map[string]yaml.Node

// UnmarshalYAML implements [yaml.Unmarshaler].
func (m *mapping) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: expected a list of scenarios, each with a name and faults", n.Line)
	}
	return n.Decode((*map[string]yaml.Node)(m))
}

// A field is where the value of a key goes, and what an error calls its type.
type field struct {
	into any
	want string
}

// faultTexts are the values of the keys faults and tracks.
type faultTexts struct{ rows, tracks oneOrMore[words] }

// decode sets all fields but the tracks, which can be parsed only with the subject's names.
func (e *Entry) decode(given mapping) (f faultTexts, err error) {
	weight, repeat := "0", "1"
	fields := map[string]field{
		"name":       {&e.Name, "one word"},
		"situation":  {&e.Situation, "a text"},
		"doc":        {&e.Doc, "a text"},
		"faults":     {&f.rows, "rows of faults; quote a value that has braces"},
		"tracks":     {&f.tracks, "rows of patterns; quote one that has braces or several faults"},
		"load":       {&e.Load, "a mapping that gives each flag once, with a value or a list of values"},
		"needs":      {&e.Needs, "a list of flags"},
		"shape":      {&e.Shape, "one word"},
		"weight":     {&weight, "a whole number"},
		"repeat":     {&repeat, "a whole number"},
		"failover":   {&e.Failover, "a duration with a unit, such as 2s"},
		"frozen":     {&e.Frozen, "true or false"},
		"optional":   {&e.Optional, "true or false"},
		"survivable": {&e.Survivable, "true or false"},
	}
	if !e.Own {
		maps.Copy(fields, e.builtinFields())
	}

	for _, key := range slices.Sorted(maps.Keys(given)) {
		value := given[key]
		field, known := fields[key]
		if strings.HasPrefix(key, "x-") { // It is a place for anchors.
			continue
		}
		if !known {
			return f, fmt.Errorf("line %d: %w", value.Line, textfmt.Unknown("key", key, slices.Sorted(maps.Keys(fields))))
		}
		if value.Decode(field.into) != nil {
			return f, fmt.Errorf("line %d: %s must be %s", value.Line, key, field.want)
		}
	}

	if e.Weight, err = strconv.Atoi(weight); err != nil {
		return f, fmt.Errorf("line %d: weight is %q: use a whole number", given["weight"].Line, weight)
	}
	if e.Repeat, err = strconv.Atoi(repeat); err != nil {
		return f, fmt.Errorf("line %d: repeat is %q: use a whole number", given["repeat"].Line, repeat)
	}
	return f, nil
}

func (e *Entry) builtinFields() map[string]field {
	return map[string]field{
		"exposes":     {(*oneOrMore[checkers.Claim])(&e.Claims), "a list of claims"},
		"steps":       {&e.Steps, "a list of steps"},
		"random":      {&e.Random, "true or false"},
		"full-length": {&e.FullLength, "true or false"},
		"walks":       {&e.Walks, "a number"},
		"seeds":       {&e.Seeds, "a number"},
		"sites":       {&e.Sites, "a pattern of sites"},
		"during":      {&e.During, "a procedure"},
		"formerly":    {&e.Formerly, "one word"},
		"options":     {&e.Options, "true or false"},
		"bare":        {&e.Bare, "true or false"},
		"early":       {&e.Early, "true or false"},
		"extra-nodes": {&e.ExtraNodes, "true or false"},
	}
}
