package format

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver"
)

var update = flag.Bool("update", false, "rewrite the JSON Schema and the tables of keys")

const root = "../../../.."

type object = map[string]any

// generator derives the schema and the reference from the types and their comments.
type generator struct {
	t        *testing.T
	comments map[string]string // by package, type and field
	defs     object
	structs  []reflect.Type // in the order in which they were reached
}

func (g *generator) comment(t reflect.Type, f reflect.StructField) string {
	if len(f.Index) > 1 {
		t = t.FieldByIndex(f.Index[:len(f.Index)-1]).Type
	}
	key := t.PkgPath() + "." + t.Name() + "." + f.Name
	if _, ok := g.comments[key]; !ok {
		g.readComments(t.PkgPath())
	}
	require.NotEmpty(g.t, g.comments[key], "%s needs a comment", key)
	return g.comments[key]
}

func (g *generator) readComments(pkg string) {
	files, err := filepath.Glob(filepath.Join(root, strings.TrimPrefix(pkg, "github.com/assay-chaos/assay"), "*.go"))
	require.NoError(g.t, err)
	for _, name := range files {
		if strings.HasSuffix(name, "_wasip1.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		require.NoError(g.t, err)
		for n := range ast.Preorder(file) {
			spec, ok := n.(*ast.TypeSpec)
			if !ok {
				continue
			}
			if s, ok := spec.Type.(*ast.StructType); ok {
				for _, field := range s.Fields.List {
					for _, id := range field.Names {
						g.comments[pkg+"."+spec.Name.Name+"."+id.Name] = withoutName(strings.Join(strings.Fields(field.Doc.Text()), " "), id.Name)
					}
				}
			}
		}
	}
}

// withoutName turns "User is the user name" into "The user name". Any other comment keeps its subject.
func withoutName(comment, name string) string {
	for _, verb := range []string{" is ", " are "} {
		if rest, ok := strings.CutPrefix(comment, name+verb); ok {
			return strings.ToUpper(rest[:1]) + rest[1:]
		}
	}
	return comment
}

var text = object{"type": []string{"string", "number", "boolean"}}

func anyOf(choices ...object) object { return object{"anyOf": choices} }

func (g *generator) schema(t reflect.Type, enum string) object {
	mapping := func(of reflect.Type) object {
		return object{"type": "object", "additionalProperties": anyOf(g.schema(of, enum), object{"type": "null"})}
	}
	switch {
	case t == reflect.TypeFor[time.Duration]():
		return object{"type": "string", "pattern": `^([0-9.]+(ns|us|µs|ms|s|m|h))+$`}
	case t == reflect.TypeFor[Size]():
		return object{"type": []string{"string", "integer"}}
	case t == reflect.TypeFor[Var]():
		return text
	case t == reflect.TypeFor[Words]():
		return anyOf(text, object{"type": "array", "items": text})
	case strings.HasPrefix(t.Name(), "Named["):
		value, _ := t.Elem().FieldByName("Value")
		return mapping(value.Type)
	}
	switch t.Kind() {
	case reflect.Pointer:
		return g.schema(t.Elem(), enum)
	case reflect.Map:
		return mapping(t.Elem())
	case reflect.Slice:
		return anyOf(object{"type": "array", "items": g.schema(t.Elem(), enum)}, g.schema(t.Elem(), enum))
	case reflect.Struct:
		return g.reference(t)
	case reflect.String:
		if enum != "" {
			spaced := "^(" + strings.NewReplacer(",", "|", "-", "[- ]").Replace(enum) + `)$|\{\{`
			return anyOf(object{"enum": strings.Split(enum, ",")}, object{"type": "string", "pattern": spaced})
		}
		return text
	}
	name := map[reflect.Type]string{reflect.TypeFor[bool](): "boolean", reflect.TypeFor[int](): "integer", reflect.TypeFor[float64](): "number"}[t]
	require.NotEmpty(g.t, name, "the decoder does not support %v", t)
	return object{"type": name}
}

func (g *generator) reference(t reflect.Type) object {
	name := strings.TrimPrefix(t.String(), "format.")
	if g.defs[name] == nil {
		g.defs[name], g.structs = object{}, append(g.structs, t)
		properties := object{}
		forms := []object{{"type": "object", "properties": properties, "patternProperties": object{"^x-": true}, "additionalProperties": false}}
		for _, f := range Fields(t) {
			value := g.schema(f.Type, f.Tag.Get("enum"))
			if f.Type.Kind() == reflect.Int && t.PkgPath() != reflect.TypeFor[File]().PkgPath() { // of a driver
				value = anyOf(value, object{"type": "string", "pattern": `\{\{`})
			}
			properties[Key(f)] = object{"description": g.comment(t, f), "anyOf": []object{value, {"type": "null"}}}
			if f.Tag.Get("short") != "" {
				forms = append(forms, object{"allOf": []object{value, {"not": object{"type": "object"}}}})
			} else if t == reflect.TypeFor[Driver]() {
				forms[0]["maxProperties"], forms = 1, append(forms, object{"const": Key(f)})
			}
		}
		g.defs[name] = anyOf(forms...)
	}
	return object{"$ref": "#/definitions/" + name}
}

// table lists the keys of a struct. The keys of nested structs of the same driver have a prefix.
func (g *generator) table(t reflect.Type, prefix string) (rows string) {
	for _, f := range Fields(t) {
		if len(f.Index) > 1 && t.Field(f.Index[0]).Type == reflect.TypeFor[driver.Requests]() {
			continue // They have one table for all drivers.
		}
		about := strings.NewReplacer("|", `\|`, "*", `\*`).Replace(g.comment(t, f))
		if enum := f.Tag.Get("enum"); enum != "" {
			about += " Values: `" + strings.ReplaceAll(enum, ",", "`, `") + "`."
		}
		rows += fmt.Sprintf("| `%s%s` | %s |\n", prefix, Key(f), about)
		if f.Type.Kind() == reflect.Struct && t.PkgPath() != reflect.TypeFor[File]().PkgPath() {
			rows += g.table(f.Type, prefix+Key(f)+".")
		}
	}
	return rows
}

// missingDrivers returns a section for each driver that the page lacks.
func (g *generator) missingDrivers(page string) (sections string) {
	drivers := reflect.TypeFor[Driver]()
	for _, f := range Fields(drivers) {
		if heading := "\n## " + Key(f) + "\n"; !strings.Contains(page, heading) {
			sections += fmt.Sprintf("%s\n%s\n\n<!-- keys: %v -->\n<!-- end keys -->\n",
				heading, g.comment(drivers, f), f.Type.Elem())
		}
	}
	return sections
}

var keysBlock = regexp.MustCompile(`(?ms)^(<!-- keys: (\S+) -->\n).*?^(<!-- end keys -->)$`)

func TestSchemaAndReferenceAreCurrent(t *testing.T) {
	g := &generator{t: t, comments: map[string]string{}, defs: object{}}
	file := g.reference(reflect.TypeFor[File]())
	schema, err := json.MarshalIndent(object{
		"$schema": "http://json-schema.org/draft-07/schema#", "title": "assay subject file", "allOf": []object{file}, "definitions": g.defs,
	}, "", " ")
	require.NoError(t, err)
	requireCurrent(t, "subject/subjectfile/assay.schema.json", func(string) string { return string(schema) + "\n" })
	// Files that earlier releases wrote link to this copy.
	requireCurrent(t, "results/subjectfile/assay.schema.json", func(string) string { return string(schema) + "\n" })

	types := map[string]reflect.Type{"driver.Requests": reflect.TypeFor[driver.Requests]()}
	for _, s := range g.structs {
		types[strings.TrimPrefix(s.String(), "format.")] = s
	}
	for _, page := range []string{"docs/reference/subject-file.md", "docs/reference/drivers.md", "docs/how-to/leader.md"} {
		requireCurrent(t, page, func(old string) string {
			if strings.HasSuffix(page, "drivers.md") {
				old += g.missingDrivers(old)
			}
			return keysBlock.ReplaceAllStringFunc(old, func(block string) string {
				m := keysBlock.FindStringSubmatch(block)
				require.Contains(t, types, m[2])
				return m[1] + "| key | meaning |\n|---|---|\n" + g.table(types[m[2]], "") + m[3]
			})
		})
	}
}

func requireCurrent(t *testing.T, name string, generate func(old string) string) {
	old, err := os.ReadFile(filepath.Join(root, name))
	require.NoError(t, err)
	current := generate(string(old))
	if *update {
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(current), 0o644))
		return
	}
	require.True(t, current == string(old), "%s is out of date: go test ./subject/subjectfile/internal/format -update", name)
}
