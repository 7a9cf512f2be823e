package docs

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// scenarioRows has one row for each built-in scenario, in alphabetical order.
func scenarioRows(t *testing.T) [][]string {
	entries := map[string]*catalogue.Entry{}
	worlds := map[string][]string{}
	first := map[string]bool{}
	for _, w := range experiment.AllWorlds() {
		for _, e := range slices.Concat(catalogue.FirstRound(w.Name), catalogue.Later(w.Name)) {
			if entries[e.Name] == nil {
				entries[e.Name] = e
			}
			worlds[e.Name] = append(worlds[e.Name], w.Name)
			first[e.Name] = catalogue.Find(catalogue.FirstRound(w.Name), e.Name) != nil
		}
	}

	rows := [][]string{{"scenario", "situation", "the subject needs", "round", "worlds"}}
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		e := entries[name]
		round := "later"
		if first[name] {
			round = "first"
		}
		where := codeList(worlds[name]...)
		if len(worlds[name]) == len(experiment.AllWorlds()) {
			where = "all"
		}
		rows = append(rows, []string{codeList(name), e.Situation, strings.Join(subjectNeeds(t, e), ", "), round, where})
	}
	return rows
}

// loadNeeds says what a subject must offer for each flag in the key needs. Any subject can have those with no text.
var loadNeeds = map[string]string{
	"nodes":        "a size of one node",
	"deletes":      "deletes",
	"large-values": "`max-value-size`",
	"with":         "`options`",
	"speculate":    "compare-and-set",
	"duration":     "",
	"keys":         "",
	"move-every":   "",
	"rate":         "",
	"reads":        "",
	"tail-delay":   "",
	"values":       "",
}

// subjectNeeds returns what a subject must be or declare to get a run of a scenario.
func subjectNeeds(t *testing.T, e *catalogue.Entry) (needs []string) {
	add := func(applies bool, need string) {
		if applies && need != "" {
			needs = xslices.AppendNew(needs, need)
		}
	}

	eventual := catalogue.Design{Nodes: 2, Eventual: true, SessionTokens: true}
	add(e.Shape.Check(catalogue.Design{Nodes: 1}) != nil, "several nodes")
	add(e.Shape.Check(eventual) != nil, "a single node")
	add(e.Shape == "multi-master", "no promise of fresh reads")
	add(e.Shape == "coordinated", "a leader or quorums")
	add(e.Shape == "session-tokens", "session tokens")
	for _, flag := range e.Needs {
		require.Contains(t, loadNeeds, flag, e.Name)
		add(true, loadNeeds[flag])
	}
	add(e.Options, "`options`")
	add(e.Bare, "a promise with `if`")
	add(e.Survivable, "`survives`")
	add(e.Frozen || slices.Equal(xslices.Strings(e.Claims), []string{"progresses"}), "`progresses`")
	add(slices.Equal(xslices.Strings(e.Claims), []string{"available"}), "`available`")
	add(e.During == catalogue.Compaction, "compactions")
	add(e.During == catalogue.Recovery, "files that a restart changes")
	add(e.During == catalogue.Failover, "files that a failover changes")
	add(dependsOnActions(e), "`actions`")
	add(dependsOn(e, nemesis.Spec.Reconfigures), "`membership`")
	return needs
}

// dependsOnActions reports whether a scenario has no purpose for a subject without actions.
func dependsOnActions(e *catalogue.Entry) bool {
	perAction := slices.ContainsFunc(e.Steps, func(s catalogue.Step) bool { return s.PerAction != nil })
	ownFault := slices.ContainsFunc(e.Steps, func(s catalogue.Step) bool { return s.Faults != nil && !s.Optional })
	return (perAction && !ownFault) || dependsOn(e, func(f nemesis.Spec) bool { return f.Kind == harness.ActionKind })
}

// dependsOn reports whether every pattern of some essential track has a matching fault.
func dependsOn(e *catalogue.Entry, match func(nemesis.Spec) bool) bool {
	lacks := func(p catalogue.Pattern) bool { return !slices.ContainsFunc(p, match) }
	return slices.ContainsFunc(e.Tracks, func(track catalogue.Track) bool {
		return track.Essential && !slices.ContainsFunc(track.Patterns, lacks)
	})
}
