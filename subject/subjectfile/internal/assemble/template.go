package assemble

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// scope is the node for which a template is expanded. Its nodes are nil in variables and in the
// driver's options.
type scope struct {
	nodes  driver.Cluster
	node   int
	target int // of the action, or else node
	// start is nil unless the template belongs to a role whose nodes bootstrap or join.
	start *start
}

// start describes one start of a node.
type start struct{ bootstrapping, joining bool }

func scopeOf(t cluster.Target) scope { return scope{nodes: t.Nodes, node: t.Node, target: t.Node} }

// find returns the nodes that a role, a host name or a name such as n0 stands for.
func (s scope) find(name string) ([]int, error) {
	if nodes := s.nodes.InRole(name); nodes != nil {
		return nodes, nil
	}
	if node := s.nodes.Find(name); node >= 0 {
		return []int{node}, nil
	}
	var names []string
	for i, n := range s.nodes {
		if name == "n"+strconv.Itoa(i) {
			return []int{i}, nil
		}
		names = append(names, n.Role, n.Name)
	}
	return nil, textfmt.Unknown("role or node", name, slices.Compact(slices.Sorted(slices.Values(names))))
}

// property returns a function for templates that describes the current node, or the first node of
// the role or name that it is given.
func (s scope) property(of func(node int) any) func(name ...any) (any, error) {
	return func(name ...any) (any, error) {
		if len(name) == 0 {
			return of(s.node), nil
		}
		nodes, err := s.find(fmt.Sprint(name[0]))
		if err != nil {
			return nil, err
		}
		return of(nodes[0]), nil
	}
}

func (s scope) index(node int) int { return node - s.nodes.InRole(s.nodes[node].Role)[0] }

// each joins a pattern for every node of a role, or for the others of the current node's role.
func (s scope) each(role, separator, pattern any) (string, error) {
	nodes, err := s.find(fmt.Sprint(role))
	own := s.nodes[s.node]
	if err != nil && role == "others" {
		nodes = slices.DeleteFunc(s.nodes.InRole(own.Role), func(n int) bool { return n == s.node })
		err = nil
	}
	if own.Spare && role == own.Role {
		nodes = append(nodes, s.node)
	}

	parts := make([]string, len(nodes))
	for i, n := range nodes {
		parts[i] = strings.NewReplacer("{name}", s.nodes[n].Name, "{ip}", s.nodes[n].IP.String(),
			"{index}", strconv.Itoa(s.index(n)), "{node}", strconv.Itoa(n)).Replace(fmt.Sprint(pattern))
	}
	return strings.Join(parts, fmt.Sprint(separator)), err
}

func (s scope) functions() template.FuncMap {
	return template.FuncMap{
		"name":   s.property(func(n int) any { return s.nodes[n].Name }),
		"ip":     s.property(func(n int) any { return s.nodes[n].IP.String() }),
		"node":   s.property(func(n int) any { return n }),
		"index":  s.property(func(n int) any { return s.index(n) }),
		"count":  s.property(func(n int) any { return len(s.nodes.InRole(s.nodes[n].Role)) }),
		"role":   s.property(func(n int) any { return s.nodes[n].Role }),
		"target": func() string { return s.nodes[s.target].Name },
		"each":   s.each,
	}
}

func (a *assembler) functions(s scope) template.FuncMap {
	all := template.FuncMap{"env": a.getenv, "add": add}
	if s.nodes != nil {
		maps.Copy(all, s.functions())
	}
	if s.start != nil {
		all["bootstrapping"] = func() bool { return s.start.bootstrapping }
		all["joining"] = func() bool { return s.start.joining }
	}
	for name, value := range a.vars {
		all[name] = func() any { return value }
	}
	return all
}

func (a *assembler) getenv(name string, fallback ...any) (any, error) {
	if value, ok := a.host.Getenv(name); ok {
		return valueOf(format.Var{Text: value}), nil
	}
	if len(fallback) == 0 {
		return "unset", a.postpone(fmt.Errorf(
			"the environment variable %s is not set: set it, or give a default as in {{env %q \"value\"}}", name, name))
	}
	return valueOf(format.Var{Text: fmt.Sprint(fallback[0])}), nil
}

var (
	identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	keywords   = strings.Fields("if else end range with define template block break continue nil true false and or " +
		"not eq ne lt le gt ge printf")
)

// defineVars expands the variables, which may use the environment but not each other.
func (a *assembler) defineVars() error {
	reserved := a.functions(scope{nodes: driver.Cluster{}})
	vars := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(a.system.Vars)) {
		if !identifier.MatchString(name) {
			return &Error{
				Text: name, Err: fmt.Errorf("%q cannot name a variable: use letters, digits and underscores", name),
			}
		}
		if reserved[name] != nil || slices.Contains(keywords, name) {
			return &Error{
				Text: name, Err: fmt.Errorf("%s has a meaning in templates already: rename the variable", name),
			}
		}
		value, err := a.expand(a.system.Vars[name].Text, scope{})
		if err != nil {
			return err
		}
		vars[name] = valueOf(format.Var{Text: value, Quoted: a.system.Vars[name].Quoted})
		a.texts = append(a.texts, name+"="+value)
	}
	a.vars = vars
	return nil
}

var (
	undefined      = regexp.MustCompile(`function "(\w+)" not defined|at <\.(\w+)`)
	templatePrefix = regexp.MustCompile(`^template: :\d+(:\d+)?: (executing "" at <.*?>: )?(error calling \S+: )?`)
)

// expand expands one template.
func (a *assembler) expand(text string, s scope) (string, error) {
	if !strings.Contains(text, "{{") {
		return text, a.host.Budget.Spend(1 + len(text)/bytesPerStep)
	}
	functions := a.functions(s)
	var e expansion
	t, err := template.New("").Funcs(functions).Funcs(operators).Funcs(e.functions()).Parse(text)
	if err == nil {
		err = a.prepare(t)
	}
	if err == nil {
		err = t.Execute(&e, struct{}{})
	}
	if err == nil {
		parsing := setupSteps + len(a.vars) + strings.Count(text, "{{") + len(text)/bytesPerStep
		return e.out.String(), a.host.Budget.Spend(parsing + e.steps)
	}
	if errors.Is(err, errLoop) {
		err = errLoop // without the position in the rewritten template
	}
	if m := undefined.FindStringSubmatch(err.Error()); m != nil && m[2] != "" {
		err = fmt.Errorf("write {{%s}} without a dot", strings.ToLower(m[2]))
	} else if m != nil && (m[1] == "joining" || m[1] == "bootstrapping") {
		err = fmt.Errorf(`%s needs the command or the env of a role with "bootstrap: true"`, m[1])
	} else if m != nil {
		err = textfmt.Unknown("variable", m[1], slices.Sorted(maps.Keys(functions)))
	}
	return "", &Error{Text: text, Err: errors.New("in a template: " + templatePrefix.ReplaceAllString(err.Error(), ""))}
}

// noteUses adds to a list the variables that templates use until the returned function is called.
func (a *assembler) noteUses(list *[]string) (stop func()) {
	all := a.used
	a.used = map[string]bool{}
	return func() {
		*list = slices.AppendSeq(*list, maps.Keys(a.used))
		maps.Copy(a.used, all)
	}
}

// prepare records the variables of a template, also in branches that no node takes, and rewrites it.
func (a *assembler) prepare(t *template.Template) error {
	for _, part := range t.Templates() {
		if part.Tree == nil {
			continue
		}
		for n := range walk(part.Root) {
			if name := nameOf(n); a.used != nil && a.vars[name] != nil {
				a.used[name] = true
			}
		}
		typeConditions(part.Root, a.vars)
		if err := meter(part.Root); err != nil {
			return err
		}
	}
	return nil
}

// words expands a command. A text is split after it is expanded. In a list, an element that expands
// to nothing is omitted.
func (a *assembler) words(w format.Words, s scope) (argv []string, err error) {
	for _, word := range w.List {
		expanded, err := a.expand(word, s)
		if err != nil {
			return nil, err
		}
		if expanded != "" || word == "" {
			argv = append(argv, expanded)
		}
	}
	if w.Text == "" {
		if argv == nil && w.List != nil {
			argv = []string{} // which clears the image's entry point
		}
		return argv, nil
	}
	line, err := joinLines(w)
	if err == nil {
		line, err = a.expand(line, s)
	}
	if err == nil {
		argv, err = splitCommand(line)
	}
	if err != nil {
		return nil, &Error{Text: w.Text, Err: err}
	}
	return argv, nil
}

// expandMap expands the values of a map.
func (a *assembler) expandMap(m map[string]string, s scope) (expanded map[string]string, err error) {
	expanded = map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if expanded[key], err = a.expand(m[key], s); err != nil {
			return nil, err
		}
	}
	return expanded, nil
}

// expandNumbers sets the driver's numeric options that have templates. The last template of an option counts.
func (a *assembler) expandNumbers() error {
	for _, number := range slices.Backward(a.system.Driver.Numbers) {
		if *number.Value != format.Unexpanded {
			continue
		}
		text, err := a.expand(number.Text, scope{})
		if err != nil {
			return err
		}
		if *number.Value, err = strconv.Atoi(text); err != nil {
			return &Error{Text: number.Text, Err: fmt.Errorf("%s is %q: use a whole number", number.Key, text)}
		}
	}
	return nil
}

// expandOptions expands every text in a value that does not depend on a node, in place.
func (a *assembler) expandOptions(v reflect.Value) (err error) {
	switch v.Kind() {
	case reflect.String:
		var text string
		text, err = a.expand(v.String(), scope{})
		v.SetString(text)
	case reflect.Pointer:
		if !v.IsNil() {
			err = a.expandOptions(v.Elem())
		}
	case reflect.Struct:
		for _, f := range format.Fields(v.Type()) {
			err = errors.Join(err, a.expandOptions(v.FieldByIndex(f.Index)))
		}
	case reflect.Slice:
		for i := range v.Len() {
			err = errors.Join(err, a.expandOptions(v.Index(i)))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			element := reflect.New(v.Type().Elem()).Elem()
			element.Set(v.MapIndex(key))
			err = errors.Join(err, a.expandOptions(element))
			v.SetMapIndex(key, element)
		}
	}
	return err
}
