package assemble

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// maxFacts bounds the output of a step that prints facts. A longer HTTP response is cut off, and its
// last fact would differ from that of other nodes.
const maxFacts = 1 << 20

// watch adds the log patterns and invariants to a setting that has its System.
func (a *assembler) watch(set *subject.Setting) error {
	set.LogNever, set.LogExpect = a.system.LogNever, a.system.LogExpect
	for _, patterns := range [][]string{set.LogNever, set.LogExpect} {
		for _, pattern := range patterns {
			if err := (harness.LogPatterns{Never: []string{pattern}}).Validate(); err != nil {
				return &Error{Text: pattern, Err: err}
			}
		}
	}
	roles, err := harness.RolesOf(set.System, set.Nodes)
	if err != nil {
		return err
	}
	for _, e := range a.system.Invariants {
		x, err := a.invariant(e.Name, e.Value, set.System)
		if set.Invariants = append(set.Invariants, x); err == nil {
			err = harness.ValidateInvariants(set.Invariants, roles)
		}
		if err != nil {
			return &Error{Line: e.Line, Err: err}
		}
	}
	return nil
}

func (a *assembler) invariant(name string, given format.Invariant, system harness.System) (harness.Invariant, error) {
	defer a.noteUses(&a.inInvariants)()
	s := &step{Step: given.Facts, a: a}
	switch {
	case s.Query+s.HTTP == "" && s.Run.IsZero():
		return harness.Invariant{}, fmt.Errorf("the invariant %s needs facts: a step with query, "+
			"run or http that prints a key and a value on each line", name)
	case s.On != "":
		return harness.Invariant{}, errors.New("the facts of an invariant are read on every node, " +
			"so the step cannot have on: choose the nodes with roles")
	}
	read := func(ctx context.Context, w harness.World, node int) (harness.Facts, error) {
		t, err := cluster.TargetOf(system, w, node)
		if err != nil {
			return nil, err
		}
		out, err := s.once(ctx, t, scope{nodes: t.Nodes, node: node, target: node})
		switch {
		case err != nil:
			return nil, err
		case len(out) >= maxFacts:
			return nil, errors.New("the facts have 1 MiB or more: print only the latest ones")
		}
		if err := s.checkOutput(strings.TrimSpace(out), scope{nodes: t.Nodes, node: node, target: node}); err != nil {
			return nil, err
		}
		return parseFacts(out)
	}
	return harness.Invariant{Name: name, Read: read, Every: given.Every, Roles: given.Roles}, s.validate(checking)
}

// parseFacts reads one fact from each line that is not blank. The key ends at the first tab or, in a
// line without one, at the first space. A line without a value is an error, because output such as
// "OK" would otherwise agree on all nodes. So is a JSON object, such as {"error": "not found"}.
func parseFacts(text string) (harness.Facts, error) {
	facts := harness.Facts{}
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(strings.TrimLeft(line, " "), "\r\n"); strings.TrimSpace(line) == "" {
			continue
		}
		isObject := strings.HasPrefix(line, "{") && json.Valid([]byte(line))
		key, value, found := strings.Cut(line, "\t")
		if !found {
			key, value, found = strings.Cut(strings.TrimSpace(line), " ")
		}
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		if !found || isObject {
			return nil, fmt.Errorf("the line %q is not a fact: print a key, a space or tab, and a value",
				textfmt.Clip(line, 200))
		}
		if old, repeated := facts[key]; repeated && old != value {
			return nil, fmt.Errorf("the output has two values for the key %q: print each key once",
				textfmt.Clip(key, 200))
		}
		facts[key] = value
	}
	return facts, nil
}
