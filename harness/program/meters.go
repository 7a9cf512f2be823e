package program

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/cover"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// counts reports whether the nodes need the variant of their programs that has counters.
func (cfg *Config) counts() bool { return cfg.Cover != nil || cfg.Calls != nil }

// meters turns the counters of the nodes into a [Cover] and [Calls].
type meters struct {
	cover    *Cover
	calls    *Calls
	programs []*machine.Executable // without duplicates
	tables   []*cover.Table        // by program
	nodes    [][]*machine.Meter    // by node and table

	since, until int64 // the world's times between which code is counted
	origin       int64 // the world's time at the history's time 0
	started      bool  // origin is known
	early        []func()
	earlyLost    []int // by node, the calls that did not fit into early
	closed       bool
}

// maxEarly bounds the calls that wait for the history's clock to start.
const maxEarly = 1 << 20

// newMeters returns nil if cfg asks for nothing.
func newMeters(cfg *Config, programs map[string]*machine.Executable) (*meters, error) {
	if !cfg.counts() {
		return nil, nil
	}
	nodes := cfg.Nodes + cfg.Spares
	m := &meters{cover: cfg.Cover, calls: cfg.Calls, nodes: make([][]*machine.Meter, nodes),
		earlyLost: make([]int, nodes), until: math.MaxInt64}
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		if t := programs[name].Table(); !slices.Contains(m.tables, t) {
			m.programs = append(m.programs, programs[name])
			m.tables = append(m.tables, t)
		}
	}
	if c := m.cover; c != nil && (c.Since < 0 || c.Until != 0 && c.Until < c.Since) {
		return nil, fmt.Errorf("program: coverage from %v to %v: Since must not be negative or after Until", c.Since, c.Until)
	}
	if m.cover == nil || m.cover.Since > 0 {
		m.since = math.MaxInt64
	}
	watches := make([]cover.Watch, len(m.tables))
	if m.calls != nil {
		if m.calls.Pattern == nil || m.calls.Take == nil {
			return nil, errors.New("program: Config.Calls needs a Pattern and Take")
		}
		var err error
		if watches, err = cover.Match(m.tables, m.calls.Pattern); err != nil {
			return nil, err
		}
	}
	for node := range m.nodes {
		for i, t := range m.tables {
			m.nodes[node] = append(m.nodes[node], m.newMeter(node, t, watches[i]))
		}
	}
	return m, nil
}

func (m *meters) newMeter(node int, t *cover.Table, watch cover.Watch) *machine.Meter {
	type site struct {
		block int
		note  wasm.Note
	}
	known := map[site]Call{} // looking up a caller is slow
	describe := func(s site) Call {
		c, ok := known[s]
		if !ok {
			f, from := t.Call(s.block, s.note)
			c = Call{Node: node, Function: f.Function, File: f.File, Line: f.Line, Inlined: t.Inlined(s.block),
				Caller: from.Function, CallerFile: from.File, CallerLine: from.Line}
			known[s] = c
		}
		return c
	}
	return &machine.Meter{
		Counts:   make([]uint64, t.Counters()),
		Counting: func(at int64) bool { return m.since <= at && at < m.until },
		Watched:  slices.Sorted(maps.Keys(watch)),
		Noted: func(at int64, n wasm.Note) {
			for _, block := range watch[n.Counter] {
				s := site{block, n}
				if t.Inlined(block) {
					s.note.Return = 0 // it is arbitrary
				}
				m.report(node, 1, func() {
					c := describe(s)
					c.At = time.Duration(at - m.origin)
					m.calls.Take(c)
				})
			}
		},
		Lost: func(at int64, n int) { m.report(node, n, func() { m.lost(node, at, n) }) },
	}
}

// report runs a function that reports calls, as soon as the history's clock has started.
func (m *meters) report(node, calls int, report func()) {
	switch {
	case m.started:
		report()
	case len(m.early) < maxEarly:
		m.early = append(m.early, report)
	default:
		m.earlyLost[node] += calls
	}
}

func (m *meters) lost(node int, at int64, calls int) {
	if m.calls.Lost != nil {
		m.calls.Lost(node, time.Duration(at-m.origin), calls)
	}
}

// of returns the meter for a program on a node, or nil.
func (m *meters) of(node int, x *machine.Executable) *machine.Meter {
	if m == nil {
		return nil
	}
	return m.nodes[node][slices.Index(m.tables, x.Table())]
}

var _ harness.HistoryClock = (*World)(nil)

// StartHistory implements [harness.HistoryClock]. Without it, a [Cover] with Since counts nothing, and
// [Calls] are reported when the world is closed, on the world's clock.
func (w *World) StartHistory(at int64) {
	w.record(w.cfg.crashPoints, at)
	if w.meters != nil {
		w.meters.start(at)
	}
}

func (m *meters) start(origin int64) {
	m.origin, m.started = origin, true
	onWorldClock := func(d time.Duration) int64 { return origin + min(int64(d), math.MaxInt64-origin) }
	if m.cover != nil && m.cover.Since > 0 {
		m.since = onWorldClock(m.cover.Since)
	}
	if m.cover != nil && m.cover.Until > 0 {
		m.until = onWorldClock(m.cover.Until)
	}
	for _, report := range m.early {
		report()
	}
	for node, calls := range m.earlyLost {
		if calls > 0 {
			m.lost(node, origin, calls)
		}
	}
	m.early, m.earlyLost = nil, nil
}

// close delivers the results. All processes must have ended.
func (m *meters) close() {
	if m == nil || m.closed {
		return
	}
	if m.closed = true; !m.started {
		m.start(0)
	}
	c := m.cover
	if c == nil {
		return
	}
	c.Blocks = slices.Clip(m.tables[0].Blocks)
	for _, t := range m.tables[1:] {
		c.Blocks = append(c.Blocks, t.Blocks...)
	}
	c.Path = pathsIn(m.programs)
	c.Counts, c.Nodes = make([]uint64, len(c.Blocks)), nil
	for _, node := range m.nodes {
		counts := make([]uint64, 0, len(c.Blocks))
		for i, t := range m.tables {
			counts = t.AppendCounts(counts, node[i].Counts)
		}
		for i, n := range counts {
			c.Counts[i] += n
		}
		c.Nodes = append(c.Nodes, counts)
	}
}

// pathsIn returns Cover.Path for the blocks of some programs, which may have different versions of one module.
func pathsIn(programs []*machine.Executable) func(block int) string {
	return func(block int) string {
		for _, x := range programs {
			blocks := x.Table().Blocks
			if block < len(blocks) {
				return x.Locate(blocks[block].File)
			}
			block -= len(blocks)
		}
		return ""
	}
}
