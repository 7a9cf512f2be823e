package planner

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// aimed returns two rounds of aimed runs of a subject that can do everything.
func aimed(t *testing.T, r Request) []Run {
	all := Abilities{Deletes: true, ExtraNodes: true, values: []string{"control"}}
	all.Steps = map[catalogue.Procedure][]harness.Site{
		catalogue.Compaction: {{Name: "after-rename/data/log"}, {Name: "after-create/data/N.snap"}},
		catalogue.Recovery:   {{Name: "after-truncate/data/log"}},
		catalogue.Failover:   {{Name: "after-create/data/vote"}},
	}
	q := NewSequence(r)
	runs := append(q.Round(0, all), q.Round(1, all)...)
	require.NotEmpty(t, runs)
	return runs
}

func reference(world, faults string) experiment.Spec {
	s, _ := campaign.Defaults(sut.Subject(), world)
	s.Setting, s.Nemesis, s.Seed = "abd", faults, 1
	return s
}

func kindsIn(t *testing.T, runs ...Run) []string {
	kinds := map[string]bool{}
	for _, run := range runs {
		faults, err := run.Spec.FaultList()
		require.NoError(t, err)
		for _, f := range faults {
			kinds[f.Kind] = true
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}

// A mistake in an entry would otherwise drop it, or a part of it, silently.
func TestEveryEntryFitsTheReferenceStore(t *testing.T) {
	testsize.Long(t)
	for _, world := range []string{experiment.Sim, experiment.Program, experiment.Docker} {
		s := reference(world, "partition,kill,power,pause,replace")
		s.Claims = append(checkers.UsualClaims(), checkers.Progresses)
		runs := aimed(t, Request{Spec: s, AnyFault: true})
		for _, e := range catalogue.FirstRound(world) {
			if needsDeclarations(e) {
				continue
			}

			i := slices.IndexFunc(runs, func(r Run) bool { return r.Entry == e })
			require.NotEqual(t, -1, i, "%s in %s", e.Name, world)
			faults, _ := runs[i].Spec.FaultList()
			steps, _ := catalogue.Compile(e.Steps)
			steps = slices.DeleteFunc(steps, func(f nemesis.Spec) bool { return world == experiment.Sim && f.Variant == "reset" })
			require.GreaterOrEqual(t, len(faults), len(e.Tracks)+len(steps), "%s in %s", e.Name, world)
			for flag := range e.Load {
				if flag != "backlog" || world == experiment.Sim {
					require.Contains(t, runs[i].Flags, "--"+flag, "%s in %s", e.Name, world)
				}
			}
		}
	}
}

// needsDeclarations reports whether an entry needs what the reference store lacks. The suite defaults has such stores.
func needsDeclarations(e *catalogue.Entry) bool {
	if e.Shape.Check(catalogue.Design{Nodes: 3}) != nil {
		return true
	}
	return e.Bare || e.Options || strings.Contains(e.Name, "action") || e.Name == "large-values"
}

func TestAimedRunsKeepTheUsersChoices(t *testing.T) {
	s := reference(experiment.Sim, "partition,kill")
	runs := aimed(t, Request{Spec: s, Pinned: []string{"nodes", "rate", "duration"}})
	require.Equal(t, []string{"kill", "partition"}, kindsIn(t, runs...))
	for _, run := range runs {
		require.Equal(t, []any{s.Nodes, s.Rate, s.Duration()}, []any{run.Spec.Nodes, run.Spec.Rate, run.Spec.Duration()})
	}
	for list, want := range map[string]string{
		"kill:one": `^(kill:one(@\S+)?)?$`, "kill:n1@1x": `^(kill:n1@1x)?$`, "kill,survivable": `^(.*,survivable)?$`,
	} {
		for _, run := range aimed(t, Request{Spec: reference(experiment.Sim, list)}) {
			require.Regexp(t, want, run.Spec.Nemesis)
		}
	}
}

func TestExceptionsExtendToRelatedFaults(t *testing.T) {
	for except, want := range map[string][]string{
		"clock":     {"disk", "join", "kill", "leave", "link", "partition", "power", "replace"},
		"partition": {"clock", "disk", "join", "kill", "leave", "power", "replace"},
		"kill:all":  {"clock", "join", "leave", "link", "partition", "power"},
	} {
		s := exceptClock(t, "abd", "partition,kill,power")
		s.Subject.Settings[0].Promises[0].Except = except
		runs := slices.DeleteFunc(aimed(t, Request{Spec: s, AnyFault: true}), func(r Run) bool {
			return !slices.Contains(r.Spec.Claims, checkers.Linearizable)
		})
		require.Equal(t, want, kindsIn(t, runs...), except)
		outlastsTimeout := func(r Run) bool { return r.Spec.TailDelay > r.Spec.OpTimeout }
		require.Equal(t, except != "partition", slices.ContainsFunc(runs, outlastsTimeout), except)
	}
}

func TestUndecidedAimedRunsAreOnlyNamed(t *testing.T) {
	for err, want := range map[error]int{errors.ErrUnsupported: tally.Held, harness.ErrStandstill: tally.Failed} {
		p := newSingle(Request{Spec: exceptClock(t, "abd", "kill"), Budget: Budget{Runs: 1, Rounds: 1}})
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(ctx context.Context, run Run) Result {
			if run.Entry != nil {
				return run.Classify(ctx, nil, err)
			}
			return execute(ctx, run)
		}, untilFailure)
		require.Equal(t, want, p.Ledger.Status(), p.Ledger.Remarks())
		if want == tally.Held {
			require.Regexp(t, "repeated power losses of all nodes[^.]*, because the attempts gave no evidence", strings.Join(p.Ledger.Remarks(), " "))
		}
	}
}

func TestScenariosThatAFlagRulesOutAreNamed(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "partition"), Budget: Budget{Rounds: 1}}
	all := NewSequence(r)
	require.NotRegexp(t, "cannot be changed", all.Ledger.Omissions())

	r.Pinned = []string{"duration"}
	some := NewSequence(r)
	require.Less(t, len(some.Round(0, Abilities{})), len(all.Round(0, Abilities{})))
	require.Regexp(t, "a long outage of one node and dense reads and writes of one key, because the duration", some.Ledger.Omissions())
}

// probesOf returns the probes of a request's first round.
func probesOf(r Request, l *ledger.Ledger, can *Abilities) []Run {
	w := NewSequence(r).Main()
	return append(w.Probes(Basics, l, can), w.Probes(Details, l, can)...)
}

func probe(t *testing.T, r Request, l *ledger.Ledger) (can Abilities) {
	for _, run := range probesOf(r, l, &can) {
		run.Learn(new(execute(t.Context(), run)))
	}
	return can
}

func TestClusterGrowsOnlyIfKeysStayOnNNodes(t *testing.T) {
	profile, err := sut.ProfileByName("abd")
	require.NoError(t, err)
	for replicas, want := range map[int]bool{3: true, 5: false} {
		s := exceptClock(t, "abd", "kill")
		setting := &s.Subject.Settings[0]
		setting.Quorums = "3/2/2"
		setting.Configure = func(subject.Configuration) (harness.System, error) {
			return sut.New(profile.For(replicas)), nil
		}
		for _, size := range []int{0, 3} {
			setting.Nodes, setting.MinNodes = size, size
			var l ledger.Ledger
			r := Request{Spec: s}
			grows := want && size > 0 // Nothing is tried on a size that nobody has declared.
			require.Equal(t, grows, probe(t, r, &l).ExtraNodes, l.Omissions())
			require.Equal(t, !grows, strings.Contains(strings.Join(l.Omissions(), " "), "more nodes than N"))
		}
	}
}

func TestAClusterThatCannotGrowIsNamed(t *testing.T) {
	profile, err := sut.ProfileByName("abd")
	require.NoError(t, err)
	s := exceptClock(t, "abd", "kill")
	setting := &s.Subject.Settings[0]
	setting.Quorums, setting.Nodes = "3/2/2", 3
	setting.Configure = func(subject.Configuration) (harness.System, error) { return sut.New(profile.For(3)), nil }
	var l ledger.Ledger
	r := Request{Spec: s}
	require.False(t, probe(t, r, &l).ExtraNodes)
	require.Regexp(t, "more nodes than N, because the cluster has a fixed size", l.Omissions())
}

func TestEveryEssentialFaultMustTakeEffect(t *testing.T) {
	runs := aimed(t, Request{Spec: reference(experiment.Program, "partition,kill,power"), AnyFault: true})
	run := runs[slices.IndexFunc(runs, func(r Run) bool { return r.Entry.Name == "failed-compaction" })]
	require.Contains(t, run.Spec.Nemesis, "disk:full:all:files=*.snap@")
	for _, fault := range []string{"disk:full", "kill"} {
		require.Equal(t, fault+" did not take effect", run.missed(&ledger.Run{Unverified: []string{fault}}))
	}
}
