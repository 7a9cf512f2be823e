package assemble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// purpose is what steps are used for. Each allows more than the one before.
type purpose int

const (
	observing purpose = iota // states, which only the node itself can report
	checking                 // readiness and members, which may be redirected
	preparing                // setup, which may wait
	acting                   // actions, which may also stop and start nodes
)

const (
	// normalStart is the value of the key start that selects no variant.
	normalStart = "normal"
	// waitPoll is the pause between the attempts of a step that waits.
	waitPoll = 100 * time.Millisecond
)

// errUnexpected means that a step's output does not match its expect.
var errUnexpected = errors.New("the output does not match")

// step is a valid step.
type step struct {
	format.Step
	a       *assembler
	follows bool // it follows redirects
}

// steps returns a step that performs the given ones in order, or nil if there are none.
func (a *assembler) steps(given []format.Step, use purpose) (cluster.Step, error) {
	if len(given) == 0 {
		return nil, nil
	}
	all := make([]*step, len(given))
	for i := range given {
		all[i] = &step{Step: given[i], a: a, follows: use > observing && !given[i].PickHighest}
		if err := all[i].validate(use); err != nil {
			return nil, &Error{Line: given[i].Line, Err: err}
		}
	}
	return func(ctx context.Context, t cluster.Target) (string, error) {
		var outputs []string
		for i, s := range all {
			more, target, err := s.performAll(ctx, t)
			if err != nil {
				return "", fmt.Errorf("step %d %w", i+1, err)
			}
			outputs, t = append(outputs, more...), t.At(target)
		}
		return strings.Join(outputs, "; "), nil
	}, nil
}

// performAll runs the step on each of its nodes. It returns the outputs that are not empty, and the
// target of the next step.
func (s *step) performAll(ctx context.Context, t cluster.Target) (outputs []string, target int, err error) {
	nodes, err := s.nodes(scopeOf(t))
	if err != nil {
		return nil, 0, fmt.Errorf("has no node: %w", err)
	}
	target = t.Node
	var highest *big.Int
	for _, node := range nodes {
		name := t.Nodes[node].Name
		out, err := s.perform(ctx, t.At(node), scope{nodes: t.Nodes, node: node, target: t.Node})
		if err != nil {
			return nil, 0, fmt.Errorf("on %s: %w", name, err)
		}
		if s.PickHighest {
			n, ok := new(big.Int).SetString(out, 10)
			if !ok {
				return nil, 0, fmt.Errorf("on %s: pick-highest needs a whole number, but the output is %q",
					name, textfmt.Clip(out, 200))
			}
			if highest == nil || n.Cmp(highest) > 0 {
				highest, target = n, node
			}
			out = name + " is at " + out
		}
		if out != "" {
			outputs = append(outputs, textfmt.Clip(out, 200))
		}
	}
	return outputs, target, nil
}

func (s *step) validate(use purpose) (err error) {
	kinds := []bool{s.Query != "", !s.Run.IsZero(), s.HTTP != "" || s.Port != 0, s.Stop, s.Start != ""}
	kinds = slices.DeleteFunc(kinds, func(is bool) bool { return !is })
	switch {
	case len(kinds) > 1 || len(kinds) == 0 && !s.Wait:
		return errors.New("a step needs exactly one of query, run, http, port, stop and start")
	case use < acting && (s.Stop || s.Start != ""):
		return errors.New("only an action can stop or start a node")
	case s.PickHighest && (use < acting || s.On == "" || s.Query+s.HTTP == "" && s.Run.IsZero()):
		return errors.New("pick-highest needs a step of an action that has query, run or http, " +
			"and the nodes to compare in on")
	case use < preparing && s.Wait:
		return errors.New("a check cannot wait; readiness is checked repeatedly anyway")
	case s.Start != "" && s.Start != normalStart && !slices.Contains(s.a.variantNames(), s.Start):
		return textfmt.Unknown("variant", s.Start, append(s.a.variantNames(), normalStart))
	case s.Port != 0 && !slices.ContainsFunc(s.a.system.Roles,
		func(r format.Entry[format.Role]) bool { return slices.Contains(r.Value.Ports, s.Port) }):
		return fmt.Errorf("the port %d is not listed under the ports of any role", s.Port)
	}
	sample := scope{nodes: s.a.samples}
	if _, err := s.a.pattern(s.Expect, sample); err != nil {
		return fmt.Errorf("expect: %w", err)
	}
	if _, err := s.nodes(sample); err != nil {
		return fmt.Errorf("on: %w", err)
	}
	text, argv, err := s.request(sample)
	if err == nil && s.HTTP != "" {
		_, _, _, err = splitRequest(text)
	}
	s.a.texts = append(s.a.texts, text, strings.Join(argv, " "))
	return err
}

func (a *assembler) variantNames() (names []string) {
	for _, r := range a.system.Roles {
		for name := range r.Value.Variants {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// nodes returns where the step runs.
func (s *step) nodes(in scope) (nodes []int, err error) {
	switch s.On {
	case "":
		return []int{in.target}, nil
	case "all", "others":
		for n := range in.nodes {
			if (s.On == "all" || n != in.target) && !in.nodes[n].Spare {
				nodes = append(nodes, n)
			}
		}
		return nodes, nil
	}
	return in.find(s.On)
}

// request returns the step's expanded query or HTTP request, and its expanded command.
func (s *step) request(in scope) (text string, argv []string, err error) {
	if text, err = s.a.expand(cmp.Or(s.Query, s.HTTP), in); err != nil {
		return "", nil, err
	}
	argv, err = s.a.words(s.Run, in)
	return text, argv, err
}

var httpRequest = regexp.MustCompile(`(?s)^\s*(?:([A-Z]+)\s+)?(/\S*)\s*(.*)$`)

func splitRequest(text string) (method, path, body string, err error) {
	m := httpRequest.FindStringSubmatch(text)
	if m == nil {
		return "", "", "", fmt.Errorf("http is %q: use METHOD /PATH [BODY], such as GET /health", text)
	}
	return cmp.Or(m[1], "GET"), m[2], m[3], nil
}

// perform runs the step on one node. If it waits, the context bounds that.
func (s *step) perform(ctx context.Context, t cluster.Target, in scope) (string, error) {
	for {
		out, err := s.once(ctx, t, in)
		if out = strings.TrimSpace(out); err == nil {
			err = s.checkOutput(out, in)
		}
		if err == nil || !s.Wait || t.World.Sleep(ctx, waitPoll) != nil {
			return out, err
		}
	}
}

// templateAction distinguishes a template from literal braces, as in the array {{1,2}}.
var templateAction = regexp.MustCompile(`\{\{[-\s]*[A-Za-z_]\w*(\s.*)?\}\}`)

// pattern expands and compiles the value of a key expect.
func (a *assembler) pattern(text string, in scope) (_ *regexp.Regexp, err error) {
	if templateAction.MatchString(text) {
		text, err = a.expand(text, in)
	}
	if err != nil {
		return nil, err
	}
	return regexp.Compile(text)
}

// checkOutput returns an error if the output does not match the step's expect.
func (s *step) checkOutput(out string, in scope) error {
	expect, err := s.a.pattern(s.Expect, in)
	if err != nil {
		return err
	}
	if !expect.MatchString(out) {
		return fmt.Errorf("%w %q: %q", errUnexpected, expect, textfmt.Clip(out, 200))
	}
	return nil
}

func (s *step) once(ctx context.Context, t cluster.Target, in scope) (string, error) {
	if s.follows {
		t = t.Following()
	}

	text, argv, err := s.request(in)
	name := t.Nodes[t.Node].Name
	switch {
	case err != nil:
		return "", err
	case s.Query != "":
		return t.Query(ctx, text)
	case !s.Run.IsZero():
		return t.Run(ctx, argv...)
	case s.HTTP != "":
		method, path, body, err := splitRequest(text)
		if err != nil {
			return "", err
		}
		return t.HTTP(ctx, s.Port, method, path, body)
	case s.Port != 0:
		return "", t.Connect(ctx, s.Port)
	case s.Stop:
		return "stopped " + name, t.Stop(ctx)
	case s.Start == normalStart:
		return "started " + name, t.Start(ctx, "")
	case s.Start != "":
		return "started " + name + " as " + s.Start, t.Start(ctx, s.Start)
	}
	return name + " is ready", t.Ready(ctx)
}

func (a *assembler) actions() (all []cluster.Action, err error) {
	for _, e := range a.system.Actions {
		if e.Value.NeedsPeers && !e.Value.AfterOutage {
			return nil, &Error{Line: e.Line, Err: fmt.Errorf("the action %s has needs-peers, which requires after-outage", e.Name)}
		}

		do, err := a.steps(e.Value.Do, acting)
		if err != nil {
			return nil, err
		}
		if do == nil {
			return nil, &Error{Line: e.Line, Err: fmt.Errorf("the action %s has no steps: list them under do", e.Name)}
		}
		restarts := slices.ContainsFunc(e.Value.Do, func(s format.Step) bool { return s.Stop || s.Start != "" })
		all = append(all, cluster.Action{Do: do, Action: harness.Action{
			Name: e.Name, Doc: e.Value.Doc, Target: e.Value.Target, Restarts: restarts,
			AfterOutage: e.Value.AfterOutage, NeedsPeers: e.Value.NeedsPeers,
		}})
	}
	return all, nil
}

func (a *assembler) states() (all []cluster.State, err error) {
	for _, e := range a.system.States {
		check, err := a.steps([]format.Step{e.Value}, observing)
		if err != nil {
			return nil, err
		}
		all = append(all, cluster.State{Name: e.Name, Is: func(ctx context.Context, t cluster.Target) (bool, error) {
			_, err := check(ctx, t)
			if errors.Is(err, errUnexpected) {
				return false, nil
			}
			return err == nil, err
		}})
	}
	return all, nil
}
