package table

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// Setup describes what was run in the rows of one name.
type Setup struct {
	// Row is the name of the rows. Scripts use it as a key, so it stays the same between releases, and
	// has N, R and W only where they distinguish rows.
	Row     string `json:"row"`
	Setting string `json:"setting"`
	// Doc says how the setting works. It may be empty.
	Doc string `json:"doc,omitempty"`
	quorum.Sizes
	// Levels is N/R/W in the store's own words, as in "3/ONE/QUORUM", or "".
	Levels string `json:"levels,omitempty"`
	// Detail distinguishes setups of the same setting and sizes, as in "on 5 nodes".
	Detail string `json:"detail,omitempty"`
	Cost   Cost   `json:"cost,omitzero"`
	Lag    Lag    `json:"lag,omitzero"`
	// Workload is set if the matrix has several. Costs are compared only within one.
	Workload string `json:"workload,omitempty"`
	// Zones is the value of --zones in all runs of the setup, or "".
	Zones string `json:"zones,omitempty"`
	// Unchecked lists the promises that no cell checked. It is set only if the matrix has [Needs].
	Unchecked string `json:"unchecked,omitempty"`
	// StaleDespitePromise means that a cost run broke the promise no-stale-read, even if that is Unchecked.
	// It is set only if the matrix has [Needs].
	StaleDespitePromise bool `json:"stale_despite_promise,omitempty"`
}

// Cost summarizes the [Prices] of a setup. Its zero value means that nothing was measured.
type Cost struct {
	// Read and Write are the median latencies without faults, averaged over the nodes, or 0 if nothing was served.
	Read  time.Duration `json:"read_p50_ns"`
	Write time.Duration `json:"write_p50_ns"`
	// Served is the share of requests that succeed during a partition, if each node receives the same
	// number of reads and of writes. It is the mean of the splits, or nil if it was not measured.
	Served *float64 `json:"served"`
	// ClientsCut means that the splits kept all clients on the larger side, because the nodes exchange no messages.
	ClientsCut bool `json:"clients_cut,omitempty"`
	// Stale of the StaleOf reads that were served during the splits were stale.
	Stale   int `json:"stale"`
	StaleOf int `json:"stale_of"`
	// The margins are the measurement errors of Read, Write and Served, in either direction.
	ReadMargin   time.Duration `json:"read_margin_ns,omitempty"`
	WriteMargin  time.Duration `json:"write_margin_ns,omitempty"`
	ServedMargin float64       `json:"served_margin,omitempty"`
}

func (m *Matrix) setup(row string) Setup {
	if i := slices.IndexFunc(m.Setups, func(s Setup) bool { return s.Row == row }); i >= 0 {
		return m.Setups[i]
	}
	return Setup{Row: row, Setting: row}
}

// Label returns how the rows of a name are shown: with N, R and W if the store has them.
func (m *Matrix) Label(row string) string {
	s := m.setup(row)
	return strings.TrimSpace(s.Setting + " " + s.variant())
}

// variant distinguishes the setups of one setting, as in "3/2/2 on 5 nodes".
func (s Setup) variant() string {
	return strings.TrimSpace(cmp.Or(s.Levels, s.Sizes.String()) + " " + s.Detail)
}

// names returns the shortest names of some rows: the setting for all of its rows, and the quorums alone if the
// matrix has no other setting.
func (m *Matrix) names(rows []string) (names []string) {
	settings := xslices.GroupBy(m.settings(), func(row string) string { return m.setup(row).Setting })
	for _, own := range settings {
		switch first, chosen := m.setup(own[0]), xslices.Intersect(own, rows); {
		case len(chosen) == len(own):
			names = append(names, first.Setting)
		case len(settings) == 1 && first.N > 0:
			names = xslices.Map(chosen, func(row string) string { return m.setup(row).variant() })
		default:
			names = append(names, xslices.Map(chosen, m.Label)...)
		}
	}
	return names
}

// aboutRows says what a row is.
func (m *Matrix) aboutRows() string {
	if !slices.ContainsFunc(m.Setups, func(s Setup) bool { return s.N > 0 }) {
		return "A row is a setting of the store."
	}
	return "A row is a setting of the store: a key has N replicas, a read waits for R, and a write for W."
}

// glossary returns the name and the description of each setting that has one.
func (m *Matrix) glossary(clean func(string) string) (lines [][]string) {
	for _, own := range xslices.GroupBy(m.Setups, func(s Setup) string { return s.Setting }) {
		if s := own[0]; s.Doc != "" {
			lines = append(lines, []string{clean(s.Setting), clean(s.Doc)})
		}
	}
	return lines
}

// zones returns a sentence for each list of zones. It names the rows unless all have the same list.
func (m *Matrix) zones() (lines []string) {
	rows := map[string][]string{}
	for _, s := range m.Setups {
		rows[s.Zones] = append(rows[s.Zones], m.Label(s.Row))
	}
	for _, list := range slices.Sorted(maps.Keys(rows)) {
		if list == "" {
			continue
		}
		line := "Zones: " + list + "."
		if len(rows) > 1 {
			line = "Zones of " + strings.Join(rows[list], ", ") + ": " + list + "."
		}
		if m.Prices != nil {
			line += " Costs include this delay, and each zone cut off."
		}
		lines = append(lines, line)
	}
	return lines
}

func (c Cost) servedText() string {
	if c.Served == nil {
		return "-"
	}
	return percent(*c.Served)
}

func (c Cost) staleText() string {
	if c.StaleOf == 0 {
		return "-"
	}
	return percent(float64(c.Stale) / float64(c.StaleOf))
}

func (c Cost) latencyText() string { return latency(c.Read) + "/" + latency(c.Write) }
