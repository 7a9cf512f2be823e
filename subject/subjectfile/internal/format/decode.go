package format

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/docker/go-units"
	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

const (
	// maxValues bounds what aliases may expand to, and maxDepth how far they may nest.
	maxValues, maxDepth = 100_000, 50
	// maxEntries bounds the settings, the roles and each other kind of named entry.
	maxEntries = 1000
	// maxErrors is how many mistakes are reported at once.
	maxErrors = 10

	quoteTemplates = "put a value in quotes if it begins with {{, or has {{ inside [ ] or { }"
)

// decoder applies YAML to values that may already be filled in. The YAML library's own decoding
// cannot do that, and reports neither the nearest key nor the order of a mapping.
type decoder struct {
	doc    *Document
	errs   []error
	values int
	// inSetting is set while a setting is applied to the top-level keys.
	inSetting bool
	// inDriver is the driver whose options are being decoded, or nil.
	inDriver *Driver
}

func (d *Document) decode(n *yaml.Node, into any) error {
	x := &decoder{doc: d}
	_, x.inSetting = into.(*System)
	x.value(n, reflect.ValueOf(into).Elem(), "the file", "")
	if x.values > maxValues {
		return d.At(0, fmt.Errorf("it has more than %s values, or its aliases are recursive", textfmt.Count(maxValues)))
	}
	d.decoded += x.values
	return errors.Join(x.errs[:min(len(x.errs), maxErrors)]...)
}

func (d *decoder) fail(n *yaml.Node, format string, args ...any) {
	d.errs = append(d.errs, d.doc.At(n.Line, fmt.Errorf(format, args...)))
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func isNull(n *yaml.Node) bool { return resolve(n).ShortTag() == "!!null" }

// child returns the value of a key in a mapping, or nil.
func child(n *yaml.Node, key string) (value *yaml.Node) {
	if n != nil && resolve(n).Kind == yaml.MappingNode {
		for _, p := range (&decoder{doc: &Document{}}).pairs(resolve(n), 0) {
			if p.key.Value == key {
				value = resolve(p.value)
			}
		}
	}
	return value
}

type pair struct{ key, value *yaml.Node }

// pairs returns the entries of a mapping, with those of its merge keys.
func (d *decoder) pairs(n *yaml.Node, depth int) (all []pair) {
	if d.values += len(n.Content); depth > maxDepth || d.values > maxValues {
		d.values = maxValues + 1
		return nil
	}
	var merged []*yaml.Node
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := resolve(n.Content[i]), resolve(n.Content[i+1])
		switch {
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		case key.ShortTag() == "!!merge":
			merged = append(merged, value)
		case key.Kind != yaml.ScalarNode:
			d.fail(key, "a key must be a text; %s", quoteTemplates)
		case seen[key.Value] > 0:
			d.fail(key, "the key %q is already at line %d", key.Value, seen[key.Value])
		default:
			d.checkSpaces(key)
			seen[key.Value] = key.Line
			all = append(all, pair{key, value})
		}
	}
	for _, m := range merged {
		if resolve(m).Kind != yaml.MappingNode {
			d.fail(m, "<< needs a mapping")
			continue
		}
		for _, p := range d.pairs(resolve(m), depth+1) {
			if seen[p.key.Value] == 0 {
				seen[p.key.Value] = p.key.Line
				all = append(all, p)
			}
		}
	}
	return all
}

// value decodes n into v. what names the place in errors, and enum lists the allowed texts.
func (d *decoder) value(n *yaml.Node, v reflect.Value, what, enum string) {
	if d.values++; d.values > maxValues {
		return
	}
	if n = resolve(n); isNull(n) {
		v.SetZero()
		return
	}
	if v.Kind() == reflect.Pointer {
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		v = v.Elem()
	}
	switch p := v.Addr().Interface().(type) {
	case *Words:
		if *p = (Words{}); n.Kind == yaml.SequenceNode {
			d.value(n, reflect.ValueOf(&p.List).Elem(), what, "")
		} else {
			d.value(n, reflect.ValueOf(&p.Text).Elem(), what, "")
			p.Literal, p.Folded = n.Style&yaml.LiteralStyle != 0, n.Style&yaml.FoldedStyle != 0
		}
		return
	case *Var:
		d.scalar(n, reflect.ValueOf(&p.Text).Elem(), what, "")
		// An empty value and a template cannot be written without quotes.
		p.Quoted = n.Style != 0 && n.ShortTag() == "!!str" && p.Text != "" && !strings.Contains(p.Text, "{{")
		return
	case *Driver:
		d.driver(n, p)
		return
	case *Image, *Go, *Content, *Leader:
		v.SetZero() // their fields exclude each other
	case interface {
		decodeEntries(*decoder, *yaml.Node, string)
	}:
		p.decodeEntries(d, n, what)
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		d.fields(n, v, what)
	case reflect.Map:
		d.entries(n, v, what, enum)
	case reflect.Slice:
		items := []*yaml.Node{n} // a single element needs no brackets
		if n.Kind == yaml.SequenceNode {
			items = n.Content
		}
		v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
		for i, item := range items {
			if isNull(item) {
				d.fail(item, "%s has an empty element", what)
			}
			d.value(item, v.Index(i), what, enum)
		}
	default:
		d.scalar(n, v, what, enum)
	}
}

// Fields returns the fields of a struct that have a key. The caller must not modify them.
func Fields(t reflect.Type) []reflect.StructField {
	fields, known := fieldCache.Load(t)
	if !known {
		keyless := func(f reflect.StructField) bool { return Key(f) == "" || Key(f) == "-" }
		fields = slices.DeleteFunc(reflect.VisibleFields(t), keyless)
		fieldCache.Store(t, fields)
	}
	return fields.([]reflect.StructField)
}

var fieldCache sync.Map // by type

// Key returns the key of a field.
func Key(f reflect.StructField) string {
	key, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
	return key
}

func (d *decoder) fields(n *yaml.Node, v reflect.Value, what string) {
	fields := Fields(v.Type())
	if line := v.FieldByName("Line"); line.Kind() == reflect.Int {
		line.SetInt(int64(n.Line))
	}
	short := slices.IndexFunc(fields, func(f reflect.StructField) bool { return f.Tag.Get("short") != "" })
	if n.Kind != yaml.MappingNode && short >= 0 {
		d.value(n, v.FieldByIndex(fields[short].Index), what, "")
		return
	}
	if !d.isMapping(n, what) {
		return
	}
	keys := xslices.Map(fields, Key)
	for _, p := range d.pairs(n, 0) {
		if i := slices.Index(keys, p.key.Value); i >= 0 {
			d.value(p.value, v.FieldByIndex(fields[i].Index), p.key.Value, fields[i].Tag.Get("enum"))
		} else if !strings.HasPrefix(p.key.Value, "x-") { // a place for anchors, as in compose files
			d.fail(p.key, "%s", unknownKey(p.key.Value, what, keys))
		}
	}
}

// synonyms maps keys that other tools use, or that people guess, to ours.
var synonyms = map[string]string{
	"environment": "env", "cmd": "command", "args": "command", "replicas": "count", "nodes": "count", "scale": "count",
	"volumes": "data", "datadir": "data", "data-dir": "data", "depends-on": "after", "healthcheck": "ready",
	"readiness": "ready",
	"services":  "roles", "variables": "vars", "claims": "promises", "working-dir": "workdir", "build": "image",
	"cap-add": "capabilities", "package": "go", "source": "from", "content": "text", "sql": "query", "command": "run",
	"steps": "do", "when": "if",
}

func unknownKey(key, what string, keys []string) string {
	plain := strings.ReplaceAll(strings.ToLower(key), "_", "-")
	meant := synonyms[plain]
	if !slices.Contains(keys, meant) {
		meant = textfmt.Nearest(plain, keys)
	}
	if meant != "" {
		return fmt.Sprintf("unknown key %q in %s: did you mean %s?", key, what, meant)
	}
	return fmt.Sprintf("unknown key %q in %s; the keys are: %s", key, what, strings.Join(keys, ", "))
}

func (d *decoder) isMapping(n *yaml.Node, what string) bool {
	if n.Kind != yaml.MappingNode {
		d.fail(n, "%s must be a mapping, with lines such as \"key: value\"", what)
	}
	return n.Kind == yaml.MappingNode
}

func (d *decoder) entries(n *yaml.Node, v reflect.Value, what, enum string) {
	if !d.isMapping(n, what) {
		return
	}
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	var inherited []string
	for _, key := range v.MapKeys() {
		inherited = append(inherited, fmt.Sprint(key))
	}
	slices.Sort(inherited)
	given := d.pairs(n, 0)
	d.checkOverrides(given, inherited, what)
	for _, p := range given {
		key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		d.scalar(p.key, key, "a key of "+what, "")
		if old := v.MapIndex(key); old.IsValid() {
			element.Set(old)
		}
		if d.value(p.value, element, p.key.Value, enum); isNull(p.value) {
			element = reflect.Value{}
		}
		v.SetMapIndex(key, element)
	}
}

func (m *Named[T]) decodeEntries(d *decoder, n *yaml.Node, what string) {
	if !d.isMapping(n, what) {
		return
	}
	_, settings := any(m).(*Named[System]) // a setting that overrides nothing still exists
	var inherited []string
	for _, e := range *m {
		inherited = append(inherited, e.Name)
	}
	given := d.pairs(n, 0)
	if len(given) > maxEntries {
		d.fail(n, "%s has %s entries: use at most %s", what, textfmt.Count(len(given)), textfmt.Count(maxEntries))
		return
	}
	d.checkOverrides(given, inherited, what)
	for _, p := range given {
		if err := textfmt.CheckName("an entry of "+what, p.key.Value); err != nil {
			d.fail(p.key, "%w", err)
		}
		i := slices.IndexFunc(*m, func(e Entry[T]) bool { return e.Name == p.key.Value })
		if i < 0 {
			i, *m = len(*m), append(*m, Entry[T]{Name: p.key.Value, Line: p.key.Line})
		}
		if d.value(p.value, reflect.ValueOf(&(*m)[i].Value).Elem(), p.key.Value, ""); isNull(p.value) && !settings {
			*m = slices.Delete(*m, i, i+1)
		}
	}
}

// driver decodes a driver's name or options. Naming another driver discards the earlier one.
func (d *decoder) driver(n *yaml.Node, into *Driver) {
	v := reflect.ValueOf(into).Elem()
	fields := Fields(v.Type())
	names := xslices.Map(fields, Key)
	chosen := []pair{{key: n}}
	if n.Kind == yaml.MappingNode {
		chosen = d.pairs(n, 0)
	}
	if len(chosen) != 1 || n.Kind == yaml.SequenceNode {
		d.fail(n, "driver must name one of %s, with its options below that name", strings.Join(names, ", "))
		return
	}
	name, options := chosen[0].key.Value, chosen[0].value
	i := slices.Index(names, name)
	if i < 0 {
		d.fail(chosen[0].key, "%w (options go below the driver's name)", textfmt.Unknown("driver", name, names))
		return
	}
	field := v.FieldByIndex(fields[i].Index)
	if field.IsNil() {
		*into = Driver{}
		field.Set(reflect.New(field.Type().Elem()))
	}
	if into.Line = n.Line; options != nil && !isNull(options) {
		d.inDriver = into
		d.value(options, field, name, "")
		d.inDriver = nil
	}
}

func (d *decoder) scalar(n *yaml.Node, v reflect.Value, what, enum string) {
	if n.Kind != yaml.ScalarNode {
		d.fail(n, "%s must be a single value; %s", what,
			strings.Replace(quoteTemplates, "begins with", `contains ": ", begins with`, 1))
		return
	}
	var err error
	var want string
	switch p := v.Addr().Interface().(type) {
	case *time.Duration:
		want = "a duration with a unit, such as 30s"
		if *p, err = time.ParseDuration(n.Value); *p < 0 {
			err = strconv.ErrRange
		}
	case *Size:
		want = "a size, such as 256MB"
		*(*int64)(p), err = units.RAMInBytes(n.Value)
	case *bool:
		want, err = "true or false", n.Decode(p)
	case *int:
		if d.inDriver != nil && strings.Contains(n.Value, "{{") {
			*p = Unexpanded
			d.inDriver.Numbers = append(d.inDriver.Numbers, NumberTemplate{Key: what, Text: n.Value, Value: p})
			return
		}
		want = "a whole number"
		*p, err = strconv.Atoi(n.Value)
	case *float64:
		want = "a number"
		*p, err = strconv.ParseFloat(n.Value, 64)
	default:
		v.SetString(n.Value)
		allowed := strings.Split(enum, ",")
		plain := strings.ToLower(strings.ReplaceAll(n.Value, " ", "-"))
		if enum != "" && !strings.Contains(n.Value, "{{") && !slices.Contains(allowed, plain) {
			d.fail(n, "%w", textfmt.Unknown(what, n.Value, allowed))
		}
	}
	if err != nil {
		d.fail(n, "%s is %q: use %s", what, n.Value, want)
	}
}
