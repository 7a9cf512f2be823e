package nightly

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/dev/testutil/twobugs"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// team makes one nightly run after another in one directory.
type team struct {
	t   *testing.T
	cfg Config
	day int
}

func newTeam(t *testing.T, settings ...string) *team {
	cfg := config(t)
	cfg.Settings, cfg.Workers = settings, 1
	cfg.Overrides.Nemesis = "none"
	cfg.Accepted = filepath.Join(t.TempDir(), AcceptedFile)
	return &team{t: t, cfg: cfg}
}

func (m *team) night(store forwarder) *Summary {
	m.day++
	m.cfg.Subject, m.cfg.Date = store.subject(m.cfg.Settings...), fmt.Sprintf("2027-01-%02d", m.day)
	s, err := Run(m.t.Context(), m.cfg)
	require.NoError(m.t, err)
	return s
}

func (m *team) open() []campaign.Known {
	list, err := campaign.ReadList(m.cfg.Dir)
	require.NoError(m.t, err)
	return slices.DeleteFunc(list, func(k campaign.Known) bool { return k.Passed != "" })
}

// changes describes a nightly run by the days on which its failures were found.
func changes(s *Summary) string {
	all := []string{s.Word()}
	day := func(name string) string { return name[strings.Index(name, "2027-01-")+8:] }
	for _, f := range s.Failures {
		if f.Since == "" {
			all = append(all, "new "+string(f.Claims[0]))
		} else {
			all = append(all, "known "+day(f.Name))
		}
	}
	for _, name := range s.Closed {
		all = append(all, "closed "+day(name))
	}
	return strings.Join(all, ", ")
}

func TestFortnight(t *testing.T) {
	if !testsize.Full() {
		t.Skip("its nightly runs need ASSAY_TEST_SIZE=full; see the step fortnight of .ci/nightly")
	}
	m := newTeam(t, "a", "b")
	m.cfg.Keep = 2
	for _, night := range []struct {
		store forwarder
		want  string
	}{
		{forwarder{}, "held"},
		{forwarder{duplicates: true}, "broken, new linearizable"},
		{forwarder{duplicates: true}, "broken, known 02"},
		{forwarder{duplicates: true}, "broken, known 02"},
		{forwarder{duplicates: true, cache: true}, "broken, known 02, new linearizable"},
		{forwarder{duplicates: true, crash: true}, "broken, known 02, new no-crash, closed 05"},
		{forwarder{duplicates: true}, "broken, known 02"},
		{forwarder{}, "held, closed 02"},
		{forwarder{}, "held, closed 06"}, // after three quiet nights
		{forwarder{}, "held"},
		{forwarder{drop: true}, "broken, new linearizable"},
		{forwarder{}, "held, closed 11"},
		{forwarder{duplicates: true, crash: true}, "broken, new no-crash, new linearizable"},
		{forwarder{}, "held, closed 13"},
		{forwarder{}, "held"},
		{forwarder{}, "held, closed 13"}, // the panic again needs three quiet nights
	} {
		s := m.night(night.store)
		assert.Equal(t, night.want, changes(s), s.Date)
		for _, k := range m.open() {
			assert.True(t, k.Test.Small && k.Test.Recurrence != nil, "%s is shrunk and measured", k.Label)
			assert.DirExists(t, filepath.Join(m.cfg.Dir, k.First, "runs"))
		}
	}
	require.Empty(t, m.open())
	kept, err := Nights(m.cfg.Dir)
	require.NoError(t, err)
	require.Len(t, kept, m.cfg.Keep)
}

func TestAcceptedFailure(t *testing.T) {
	testsize.Long(t)
	m := newTeam(t, "a")
	name := m.night(forwarder{duplicates: true}).Failures[0].Name
	text := "- {failure: " + name + ", claims: [linearizable, no-stale-read, no-lost-write], " +
		"reason: ticket 7, until: 2027-01-03}"
	require.NoError(t, os.WriteFile(m.cfg.Accepted, []byte(text), 0o644))

	green := m.night(forwarder{duplicates: true})
	require.Equal(t, "held, known 01", changes(green))
	stored, err := Load(green.Path)
	require.NoError(t, err)
	require.Equal(t, "held", stored.Word())
	require.Contains(t, stored.Failures[0].Accepted, "ticket 7")
	require.Equal(t, "broken, known 01, new linearizable", changes(m.night(forwarder{duplicates: true, drop: true})))
	expired := m.night(forwarder{duplicates: true})
	require.Equal(t, "broken", expired.Word())
	require.Contains(t, expired.Failures[0].Reason, "ended on 2027-01-03")
}

// Earlier releases listed one bug once for each setting and claim, often without shrinking it.
func TestUpgradeJoinsEntriesAndRenamingRetiresThem(t *testing.T) {
	testsize.Long(t)
	m, store := newTeam(t, "a", "b"), forwarder{cache: true}
	var list []campaign.Known
	for _, setting := range m.cfg.Settings {
		for _, claim := range []checkers.Claim{"no-stale-read", "linearizable"} {
			s, _ := campaign.Defaults(store.subject(setting), experiment.Sim)
			s.Setting, s.Claims = setting, []checkers.Claim{claim}
			list = append(list, campaign.Known{
				Test: hunt.Record(s), Claims: s.Claims, First: "2026-12-01", Last: "2026-12-31",
			})
		}
	}
	require.NoError(t, campaign.WriteList(m.cfg.Dir, list))
	s := m.night(store)
	require.Len(t, s.Failures, 1)
	require.Equal(t, "2026-12-01", s.Failures[0].Since)
	require.Len(t, m.open(), 1)
	require.True(t, m.open()[0].Test.Small)

	m.cfg.Settings = []string{"renamed"}
	s = m.night(forwarder{})
	require.Equal(t, "held", s.Word())
	require.Regexp(t, "no longer has the setting a", s.Retired)
	require.Empty(t, m.open())
}

func TestIngredientsSeparateFailures(t *testing.T) {
	n := newNight(config(t))
	for _, fault := range []string{"power", "clock", "power,clock"} {
		record(n, abd(fault), breaking(checkers.Linearizable))
	}
	require.Len(t, n.groups(), 1)
	for i, need := range []string{"power", "clock", "clock"} {
		n.sightings[i].profile = ingredient.Profile{Needs: []string{need}}
	}
	require.Len(t, n.groups(), 2)
}

func TestExaminationFindsWhatAFailureNeeds(t *testing.T) {
	s := abd("power:all@1s,clock,partition")
	s.Setting, s.Deletes = "abd-nofsync", 0.1
	try := func(s experiment.Spec, n int) (*experiment.Spec, bool) {
		s = campaign.Variation(s, n)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		if out.Result(checkers.NoLostWrites).Verdict == checkers.Broken {
			return &s, true
		}
		return nil, true
	}
	profile, plainest := ingredient.Examine(s, ingredient.Known{}, 60, try)
	require.Equal(t, []string{"restart"}, profile.Needs, "this store buffers its log in the process")
	require.Equal(t, []string{"restart", "network"}, ingredient.Of(&plainest))
}

func TestEveryQuorumIsRun(t *testing.T) {
	testsize.Long(t)
	cfg := config(t)
	cfg.Settings, cfg.Quorums = []string{"majority-lww"}, []matrix.Quorums{{N: 3, R: 1, W: 3}, {N: 5, R: 2, W: 4}}
	s, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, "held", s.Word(), s.Doubts)
	var rows []string
	for _, scope := range Scopes(s) {
		rows = xslices.AppendNew(rows, cfg.rowName(scope))
	}
	require.ElementsMatch(t, []string{"majority-lww 3/1/3", "majority-lww 5/2/4"}, rows)
}

func TestNeglectedSettingsComeFirst(t *testing.T) {
	n := newNight(config(t))
	n.earlier = []*Summary{{}}
	n.earlier[0].stage(huntStage).cell(Scope{Setting: "a"}).Runs = 1
	require.Equal(t, []string{"b", "c", "a"}, n.neglectedFirst(huntStage, []string{"a", "b", "c"}))
}

func TestAKnownFailureDoesNotMaskAnother(t *testing.T) {
	// One bug needs an isolated node that still serves, and the other a restart.
	try := func(s experiment.Spec, _ int) (*experiment.Spec, bool) {
		isolatedServes := strings.Contains(s.Nemesis, "partition") && !strings.Contains(s.Nemesis, "pause")
		if isolatedServes || slices.Contains(ingredient.Of(&s), ingredient.Restart) {
			return &s, true
		}
		return nil, true
	}
	known := ingredient.Profile{Needs: []string{ingredient.Network}}
	profile, plainest := ingredient.Examine(abd("partition,power"), ingredient.Known{Profile: known}, 12, try)
	require.False(t, known.Agrees(profile))
	require.False(t, ingredient.CutsNetwork(&plainest))
}

func TestAnAcceptedFailureMustHaveBeenExamined(t *testing.T) {
	n := newNight(config(t))
	record(n, abd("kill"), breaking(checkers.Linearizable))
	f := n.summary.Failures[0]
	n.accepted = accepted.List{{Failure: f.Name, Claims: f.Claims, Reason: "ticket 7"}}
	n.accept()
	require.Regexp(t, "no time to check", n.ledger.Gaps)
	require.Equal(t, "unknown", n.report().Word())
}

func TestAnAcceptedFailureDoesNotMaskAMoreFrequentOne(t *testing.T) {
	s := abd("power")
	s.Deletes = 0.1
	// The known bug breaks every fourth run with a power loss. Another breaks all that also have deletes.
	try := func(s experiment.Spec, n int) (*experiment.Spec, bool) {
		power := slices.Contains(ingredient.Of(&s), ingredient.Power)
		if power && (s.Deletes > 0 || n%4 == 0) {
			return &s, true
		}
		return nil, true
	}
	known := ingredient.Known{Profile: ingredient.Profile{
		Needs: []string{ingredient.Power},
		Maybe: []string{ingredient.TornWrites, ingredient.Restart, ingredient.Network},
	}}
	profile, _ := ingredient.Examine(s, known, 12, try)
	require.True(t, known.Agrees(profile))

	known.Accepted = true
	profile, _ = ingredient.Examine(s, known, 12, try)
	require.Equal(t, []string{ingredient.Deletes}, profile.Needs)
}

func TestAnAcceptedRealTimeFailureNeedsAControlRun(t *testing.T) {
	accept := func(needs string, control checkers.Verdict) *Summary {
		s := abd("power")
		s.World = experiment.Docker
		n := newNight(config(t))
		record(n, s, breaking(checkers.Linearizable))
		n.ledger.Credit(ledger.Obligation{Claim: checkers.Recovers}, ledger.Evidence{Need: ledger.Default, Held: 1})
		var err error
		n.accepted, err = accepted.Parse(fmt.Appendf(nil, "- {failure: %s, claims: [linearizable], reason: r, %s}",
			n.summary.Failures[0].Name, needs))
		require.NoError(t, err)
		n.sightings[0].noteControl(ingredient.Power, control)
		n.accept()
		return n.report()
	}
	require.Equal(t, "held", accept("needs: [power]", checkers.Held).Word())
	require.Equal(t, "held", accept("needs: []", checkers.Broken).Word())
	require.Equal(t, "unknown", accept("needs: [power]", checkers.Unknown).Word())
	require.Contains(t, accept("needs: [power]", checkers.Broken).Failures[0].Reason, "also occurred without power")
	require.Contains(t, accept("", checkers.Held).Failures[0].Reason, "add them to its acceptance")
}

func TestRunsThatAnAcceptedFailureBrokeAreNoEvidence(t *testing.T) {
	n := newNight(config(t))
	under := func(fault string) ledger.Obligation {
		return ledger.Obligation{Scope: ledger.Scope{World: "sim", Setting: "a"}, Claim: checkers.Linearizable, Fault: fault}
	}
	n.ledger.Credit(under("power"), ledger.Evidence{Need: ledger.Default, Broken: 9})
	n.summary.Failures = []Failure{{Name: "known", Accepted: "ticket 7"}}
	n.accept()
	require.Regexp(t, "no promise held", n.ledger.Gaps)

	n.ledger.Gaps = nil
	n.ledger.Credit(under("partition"), ledger.Evidence{Need: ledger.Default, Held: 1, Broken: 8})
	n.accept()
	require.Empty(t, n.ledger.Gaps)
	require.Equal(t, []string{"a in sim: no run held linearizable under power"}, n.report().masked())
}

func TestAnOriginalRunIsKeptIfItMayShowAnotherBug(t *testing.T) {
	for _, idle := range []bool{false, true} {
		cfg := config(t)
		cfg.Subject = twobugs.Store{StaleAfterRestart: true, EmptyWhenIdle: idle}.Subject()
		n := newNight(cfg)
		require.NoError(t, n.makeDir())

		s := experiment.Default(cfg.Subject, experiment.Sim)
		s.Setting = "only"
		s.UseDefaults()
		s.Nodes = 1
		s.Seed = 1
		r := n.execute(t.Context(), planner.Run{Spec: s}, experiment.Options{})
		count(n, &r)
		n.shrinkFailures(t.Context())
		n.removeUnusedRuns()

		_, cases, err := readKnown(cfg.Dir)
		require.NoError(t, err)
		original := n.summary.Failures[0].Original
		if !idle {
			require.Nil(t, original)
			require.Empty(t, cases)
			continue
		}
		require.NotNil(t, original)
		require.DirExists(t, original.Path)
		require.Len(t, cases, 1)
		require.Contains(t, Brief(n.report(), nil).Text(200), "Runs before shrinking")
	}
}
