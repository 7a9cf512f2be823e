package table

import (
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// Setup describes what was run in the rows of one name.
type Setup struct {
	// Row is the name of the rows. Scripts use it as a key, so it stays the same between releases, and
	// has N, R and W only where they distinguish rows.
	Row     string `json:"row"`
	Setting string `json:"setting"`
	quorum.Sizes
	// Detail distinguishes setups of the same setting and sizes, as in "on 5 nodes".
	Detail string `json:"detail,omitempty"`
	Cost   Cost   `json:"cost,omitzero"`
	// Workload is set if the matrix has several. Costs are compared only within one.
	Workload string `json:"workload,omitempty"`
}

// Cost summarizes the [Prices] of a setup. Its zero value means that nothing was measured.
type Cost struct {
	// Read and Write are the median latencies without faults, averaged over the nodes, or 0 if nothing was served.
	Read  time.Duration `json:"read_p50_ns"`
	Write time.Duration `json:"write_p50_ns"`
	// Served is the share of requests that succeed during a partition, if each node receives the same
	// number of reads and of writes. It is the mean of the splits, or nil if it was not measured.
	Served *float64 `json:"served"`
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
	return strings.TrimSpace(s.Label(s.Setting) + " " + s.Detail)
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
