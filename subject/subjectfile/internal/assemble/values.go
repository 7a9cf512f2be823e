package assemble

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// A scalar is a variable that YAML reads as a number or a Boolean. It is a string so that it prints
// as it was written, as 3.10, 0644 and off must. Conditions, comparisons and sums use its [typed] value.
type scalar string

// valueOf returns what a variable is in templates: a string or a scalar.
func valueOf(v format.Var) any {
	if _, isText := typed(scalar(v.Text)).(string); isText || v.Quoted {
		return v.Text
	}
	return scalar(v.Text)
}

// typed returns the bool, int or float64 of a scalar, and any other value as it is.
func typed(v any) any {
	s, ok := v.(scalar)
	if !ok {
		return v
	}
	n := yaml.Node{Kind: yaml.ScalarNode, Value: string(s)}
	var whole int
	var fraction float64
	var truth bool
	switch tag := n.ShortTag(); {
	case tag == "!!null":
	case tag == "!!int" && n.Decode(&whole) == nil:
		return whole
	case tag == "!!float" && n.Decode(&fraction) == nil:
		return fraction
	case len(s) > 1 && n.Decode(&truth) == nil: // also yes, no, on and off
		return truth
	}
	return string(s)
}

// Format implements [fmt.Formatter], so that printf accepts both %s and %d.
func (s scalar) Format(f fmt.State, verb rune) {
	var v any = string(s)
	if n, ok := number(s); ok && strings.ContainsRune("efg", verb) {
		v = n
	} else if !strings.ContainsRune("vsq", verb) {
		v = typed(s)
	}
	fmt.Fprintf(f, fmt.FormatString(f, verb), v)
}

func number(v any) (float64, bool) {
	switch n := typed(v).(type) {
	case int:
		return float64(n), true
	case float64:
		return n, true
	}
	return 0, false
}

// compare orders two values. A scalar is compared with a text as it was written.
func compare(x, y any) (int, error) {
	m, xNumber := number(x)
	n, yNumber := number(y)
	p, xBool := typed(x).(bool)
	q, yBool := typed(y).(bool)
	written := reflect.ValueOf(x).Kind() == reflect.String && reflect.ValueOf(y).Kind() == reflect.String
	switch {
	case xNumber && yNumber && (m != n || !written): // the versions 3.1 and 3.10 differ
		return cmp.Compare(m, n), nil
	case xBool && yBool:
		x, y = p, q
	case !written:
		return 0, fmt.Errorf("%#v and %#v have different types: quote both or neither", typed(x), typed(y))
	}
	return cmp.Compare(fmt.Sprint(x), fmt.Sprint(y)), nil
}

func comparison(holds func(order int) bool) func(x, y any) (bool, error) {
	return func(x, y any) (bool, error) {
		order, err := compare(x, y)
		return holds(order), err
	}
}

// operators replace those of package template.
var operators = template.FuncMap{
	"not": func(v any) bool { return !isTrue(v) },
	"eq": func(x, y any, more ...any) (bool, error) {
		for _, other := range append([]any{y}, more...) {
			if order, err := compare(x, other); order == 0 {
				return true, err
			}
		}
		return false, nil
	},
	"ne": comparison(func(order int) bool { return order != 0 }),
	"lt": comparison(func(order int) bool { return order < 0 }),
	"le": comparison(func(order int) bool { return order <= 0 }),
	"gt": comparison(func(order int) bool { return order > 0 }),
	"ge": comparison(func(order int) bool { return order >= 0 }),
}

func add(x, y any) (sum int, err error) {
	for _, v := range []any{x, y} {
		n, ok := typed(v).(int)
		if !ok {
			return 0, fmt.Errorf("add needs whole numbers without quotes, not %#v", typed(v))
		}
		sum += n
	}
	return sum, nil
}

// condition returns the value that a condition tests. Quotes make no difference there.
func condition(v any) any {
	if text, ok := v.(string); ok {
		return typed(scalar(text))
	}
	return typed(v)
}

func isTrue(v any) bool {
	truth, _ := template.IsTrue(condition(v))
	return truth
}

// tested returns a value that package template takes for false if v is false or zero, and otherwise v.
func tested(v any) any {
	if !isTrue(v) {
		return condition(v)
	}
	return v
}
