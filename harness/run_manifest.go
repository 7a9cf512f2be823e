package harness

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// manifest builds the [Account] from what the other parts have recorded.
type manifest struct {
	*env
	roster     *roster
	episodes   *episodeList
	delay      *planDelay
	replicas   *replicaReader
	crashes    *crashLog
	ready      *readiness
	leaders    *leaders
	invariants *invariantMonitor
	versions   *versionLog
	logs       *logScanner
	files      *fileMonitor
	overloads  *overloadMonitor
	outage     *outage
	quiet      *quiet
	stopping   *stopping
	clients    *clients
	large      *largeWrites
	failFast   *failFast
	removals   *removalProber
	stepper    *stepper
	director   *director
	script     *ScriptRecord // nil without a script
}

// build builds the run manifest, converting times to the history's clock.
func (m *manifest) build(ctx context.Context, interrupted bool) *Account {
	a := &Account{
		Nodes:         m.world.Nodes(),
		Members:       m.roster.members(),
		Roles:         m.roster.roles,
		Clients:       len(m.clients.slots),
		Script:        m.script,
		ProbeKeys:     m.director.probeKeys,
		OpTimeout:     m.test.OpTimeout,
		Invoked:       int(m.clients.invoked),
		Phases:        m.test.planned(m.script),
		RecoverWithin: m.test.RecoverWithin,
		Rejoins:       m.ready.all(),
		Interrupted:   interrupted || m.stopping.stopped,
		Warnings:      append(m.ready.timeoutWarnings(), m.warningsSoFar()...),
		ClientWarning: m.clientWarning(), ValueForms: m.clients.heedForms,
		WholeContexts: m.wholeContexts(),
		SessionTokens: HasSessionTokens(m.world.System()),
		InspectError:  m.inspectError,
		Aborted:       m.stopping.aborted,
		EndedEarly:    m.stopping.reason,
		Overloads:     m.overloads.intervals,
		Spikes:        m.overloads.spikes,
		Settle:        m.test.Settle,
		CutShort:      cmp.Or(m.failFast.cut, m.failFast.skipped),

		UnsupportedDeletes: m.clients.unsupportedDeletes,
		RemovalProbes:      m.removals.results,
		LargeWrites:        m.large.LargeWrites,

		FinalReadsFrom: m.failFast.reader.from,
		FinalReadsTo:   m.failFast.reader.to,
		FinalReadsHung: m.failFast.reader.hung,
	}
	for _, e := range m.episodes.all() {
		a.Planned = append(a.Planned, m.plannedFault(e))
		if e.ended.Load() && e.hitsErr != nil {
			a.Warnings = append(a.Warnings, "the files that a disk fault hit could not be read: "+m.errorText(e.hitsErr))
		}
	}
	a.Planned, a.Upgradable = append(a.Planned, m.outage.performed()...), m.upgradable()
	crashes, err := m.crashes.all(ctx)
	if err != nil {
		a.Unwatched = errorText(err)
	}
	for _, c := range crashes {
		c.At -= m.start
		a.Crashes = append(a.Crashes, c)
	}
	if missed := m.stepper.missed.Load(); missed != nil {
		a.MissedStep = *missed
	}
	a.Disks = m.files.diskUse(ctx)
	a.Sites, a.QuietWaits = m.sites(), m.quiet.recorded()
	a.Leadership = m.leaders.summary()
	if m.replicas.ownership.inferred.Load() {
		a.InferredReplicas = m.test.Replicas
	}
	a.Losses = m.stalls
	for _, l := range m.world.Losses() {
		l.At -= m.start
		a.Losses = append(a.Losses, l)
	}
	slices.SortStableFunc(a.Losses, func(a, b Loss) int { return cmp.Compare(a.At, b.At) })
	a.Versions, a.Logs, a.Invariants = m.versions.known(), m.logs.scan(ctx), m.invariants.records()
	a.Assertions = m.scanAssertions(ctx)
	m.redactAccount(a)
	return a
}

// upgradable returns [Account.Upgradable].
func (m *manifest) upgradable() (nodes []int) {
	w, ok := m.world.(VariantStarter)
	if !ok || !m.episodes.have(Upgrades) {
		return nil
	}
	for n := range m.world.Nodes() {
		if w.HasVariant(n, Upgraded) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (m *manifest) plannedFault(e *episode) PlannedFault {
	f, detail := e.aimed(m.secrets)
	p := PlannedFault{
		ID: e.id.Load(), Kind: e.Fault.Kind(), Variant: VariantOf(e.Fault), Traits: e.Traits, Entry: e.Entry,
		Detail: detail, At: e.At, For: e.length, Late: m.delay.at(m.now()), Extended: time.Duration(e.extended.Load()),
	}
	if lasted := e.lasted.Load(); lasted > 0 {
		p.For = time.Duration(lasted)
	}
	if t := e.triggered.Load(); t != nil {
		f, p.Detail, p.At, p.For = t.Fault, m.secrets.Text(t.Fault.String()), t.At, t.For
		p.Unreached = isUnreached(f)
	}
	if f != nil {
		p.Nodes = f.Nodes()
	} else {
		p.Idle = e.replaced() || (e.Aim != nil && e.Aim.Optional)
	}
	if f != nil && e.Aim != nil {
		p.Leader, p.State = &e.election.Load().leader, e.Aim.State
	}
	if late := e.late.Load(); late != nil {
		p.Late = time.Duration(*late)
	}
	if p.ID != nil && e.ended.Load() {
		p.Lost, p.Idle, p.Hits = dataLossOf(f), e.idle.Load(), e.hits
		p.Site = m.secrets.Text(crashSiteOf(f))
		p.Restarted = e.restarted
	}
	return p
}

// redactAccount removes the secrets from the texts that the system or the world put in a manifest.
func (m *manifest) redactAccount(a *Account) {
	for i := range a.Crashes {
		m.redactCrash(&a.Crashes[i])
	}

	texts := []*string{&a.Unwatched, &a.ClientWarning}
	for i := range a.Losses {
		texts = append(texts, &a.Losses[i].What)
	}
	for i := range a.Warnings {
		texts = append(texts, &a.Warnings[i])
	}
	for _, text := range texts {
		*text = m.secrets.Text(*text)
	}
}

// scanAssertions returns [Account.Assertions].
func (m *manifest) scanAssertions(ctx context.Context) *AssertionScan {
	s := assertionsOf(ctx, m.world)
	if s == nil {
		return nil
	}
	clean := func(text string) string { return textfmt.Clip(m.secrets.Text(text), maxAssertionText) }
	s.Unread = clean(s.Unread)
	for i := range s.All {
		a := &s.All[i]
		a.Message, a.File = clean(a.Message), clean(a.File)
		for _, e := range []*Evaluation{a.Passed, a.Failed} {
			if e != nil {
				e.At, e.Details = e.At-m.start, clean(e.Details)
			}
		}
	}
	return s
}

// sites returns [Account.Sites].
func (m *manifest) sites() []Site {
	w, ok := m.world.(SiteCounter)
	if !ok {
		return nil
	}
	all := w.Sites()
	for i := range all {
		s := &all[i]
		s.Name, s.First, s.Last = m.secrets.Text(s.Name), s.First-m.start, s.Last-m.start
	}
	return all
}
