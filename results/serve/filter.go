package serve

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"
)

// query is the parameters of the index.
type query struct{ url.Values }

// A facet is a parameter that chooses among the values that occur.
type facet struct {
	name, label string
	of          func(*found) string
}

var facets = []facet{
	{"setting", "setting", func(f *found) string { return f.Test.Setting }},
	{"quorums", "N/R/W", quorumsOf},
	{"world", "world", func(f *found) string { return f.Test.World }},
	{"verdict", "verdict", verdictOf},
	{"workload", "workload", func(f *found) string { return f.Test.Workload }},
	{"nemesis", "faults", faultsOf},
}

// mainFacets is how many of the facets are not folded away.
const mainFacets = 3

func quorumsOf(f *found) string {
	if f.Test.N == 0 {
		return ""
	}
	return f.quorums().String()
}

func (q query) validate() error {
	for _, name := range []string{"from", "to"} {
		if _, err := time.Parse(time.DateOnly, q.Get(name)); err != nil && q.Get(name) != "" {
			return fmt.Errorf("%s=%q is not a date: use the form 2026-11-25", name, q.Get(name))
		}
	}
	return nil
}

// during reports whether a time is within the dates, which are inclusive and in UTC.
func (q query) during(t time.Time) bool {
	date := t.UTC().Format(time.DateOnly)
	return date >= q.Get("from") && (q.Get("to") == "" || date <= q.Get("to"))
}

func (q query) matches(f *found) bool {
	if !q.selects(facets, f) {
		return false
	}
	if q.Get("text") == "" {
		return q.during(f.When)
	}
	words := []string{f.Path, f.Test.Name, f.Test.System, f.claims(), fmt.Sprint(f.Test.Seed), f.Test.Plan.Nemesis}
	text := strings.Join(append(words, f.anomalies...), " ")
	return q.during(f.When) && strings.Contains(strings.ToLower(text), strings.ToLower(q.Get("text")))
}

// covers applies the dates and the main facets to a report. No facet rules out a report that cannot be read, and a
// world that was not recorded matches every world.
func (q query) covers(r *report) bool {
	unfiltered := q.inScope(found{})
	return q.during(r.When) && (unfiltered || r.Verdict == damaged || slices.ContainsFunc(r.scopes, func(scope *found) bool {
		f := *scope
		f.Test.World = cmp.Or(f.Test.World, q.Get("world"))
		return q.inScope(f)
	}))
}

func (q query) inScope(f found) bool {
	return q.selects(facets[:mainFacets], &f)
}

// selects reports whether a run has the value that the query asks for in each of some facets.
func (q query) selects(of []facet, f *found) bool {
	for _, x := range of {
		if want := q.Get(x.name); want != "" && x.of(f) != want {
			return false
		}
	}
	return true
}

// showsExpected reports whether expected breaks are listed. Asking for broken runs lists all of them.
func (q query) showsExpected() bool {
	return q.Get("expected") == "show" || q.Get("verdict") == "broken"
}

// with returns the address of the index with one parameter changed.
func (q query) with(name, value string) string {
	next := maps.Clone(q.Values)
	next.Set(name, value)
	return "/?" + next.Encode()
}

// filter is the menu of a facet.
type filter struct {
	Name, Label string
	Values      []string
	Chosen      string
}

func (q query) filters(of []facet, runs []*found) (all []filter) {
	for _, x := range of {
		values := map[string]bool{q.Get(x.name): true}
		for _, f := range runs {
			values[x.of(f)] = true
		}
		delete(values, "")
		all = append(all, filter{x.name, x.label, slices.Sorted(maps.Keys(values)), q.Get(x.name)})
	}
	return all
}
