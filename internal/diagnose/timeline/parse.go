package timeline

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// ParseTime reads a time on the history's clock: seconds as the report prints them, such as "3.2",
// or a duration such as "-500ms" or "1m3s".
func ParseTime(text string) (int64, error) {
	text = strings.TrimSpace(text)
	text = strings.TrimSuffix(text, " s")
	if strings.Trim(text, "+-.0123456789") == "" {
		text += "s"
	}
	d, err := time.ParseDuration(text)
	if err != nil || d == Beginning || d == End {
		return 0, errors.New("use seconds on the report's clock, as in 3.2, 3.2s or -500ms")
	}
	return int64(d), nil
}

// Nodes returns the numbers of the run's nodes, with the spares that have a log.
func (t *Timeline) Nodes() (nodes []int) {
	for n := range t.run.Test.Nodes {
		nodes = append(nodes, n)
	}
	for _, l := range t.logs {
		nodes = append(nodes, l.node)
	}
	return xslices.SortedSet(nodes)
}

// Roles returns the roles of the nodes, if the run recorded any.
func (t *Timeline) Roles() []harness.Role {
	if t.run.Account == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(t.run.Account.Roles), func(r harness.Role) bool { return len(r.Nodes) == 0 })
}

// ParseNodes resolves names of nodes: numbers such as "1" or "n1", and roles. The result is sorted,
// and nil if there are no names.
func (t *Timeline) ParseNodes(names []string) (nodes []int, err error) {
	all, roles := t.Nodes(), t.Roles()
	for _, name := range names {
		name = strings.TrimSpace(name)
		if i := slices.IndexFunc(roles, func(r harness.Role) bool { return r.Name == name }); i >= 0 {
			nodes = append(nodes, roles[i].Nodes...)
		} else if n, err := strconv.Atoi(strings.TrimPrefix(name, "n")); err == nil && slices.Contains(all, n) {
			nodes = append(nodes, n)
		} else {
			return nil, unknownNode(name, all, roles)
		}
	}
	return xslices.SortedSet(nodes), nil
}

func unknownNode(name string, all []int, roles []harness.Role) error {
	known := xslices.Map(all, func(n int) string { return "n" + strconv.Itoa(n) })
	if known == nil {
		return fmt.Errorf("the run has no nodes, so it has no node %q", name)
	}
	has := textfmt.List(known)
	names := xslices.Map(roles, func(r harness.Role) string { return strconv.Quote(r.Name) })
	if len(names) == 1 {
		has += ", and the role " + names[0]
	} else if names != nil {
		has += ", and the roles " + textfmt.List(names)
	}
	return fmt.Errorf("the run has no node or role %q: it has %s", name, has)
}
