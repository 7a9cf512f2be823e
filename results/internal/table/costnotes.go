package table

import (
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/internal/base/xslices"
)

// figure names a cost column of the overview.
type figure string

const (
	servedFigure figure = "avail"
	staleFigure  figure = "stale"
)

// costNote is a footnote to figures that N, R and W alone do not predict.
type costNote struct {
	Mark   string   `json:"-"`
	Figure figure   `json:"figure"`
	Text   string   `json:"text"`
	Rows   []string `json:"rows"`
}

type costNotes []costNote

const (
	failsWhenHealthy = "over 5% of reads or writes fail even without a fault"
	writesNeedR      = "writes failed on a side with W replicas but not R, as when a write reads first"
	readsNeedW       = "reads failed on a side with R replicas but not W, as when a read writes back"
	quorumNotEnough  = "most reads or writes failed on a side that had enough replicas for R and W"
	noQuorum         = "no side of any split has R or W replicas"
	clientsCut       = "the nodes exchange no messages, so all clients were cut from the smaller side"
	quorumNotNeeded  = "a side served with too few nodes: R or W had no effect, or clients left it"
	quorumsMiss      = "R+W>N, but both sides of a split served, as with sloppy quorums"
	readsOfUnknown   = "many reads returned an unacknowledged write, which does not count as stale"
	sidesNeverMeet   = "quorums need not overlap, but no side served reads while the other took writes"
)

// costNotes explains the surprising figures by what each side of each split served.
func (m *Matrix) costNotes() (notes costNotes) {
	add := func(row string, f figure, text string) {
		if text == "" {
			return
		}
		first := costNote{Mark: strconv.Itoa(len(notes) + 1), Figure: f, Text: text}
		note := xslices.FindOrAppend(&notes, first, func(n costNote) bool { return n.Text == text })
		note.Rows = append(note.Rows, row)
	}
	for _, s := range m.Setups {
		if r := m.Prices.row(s.Row); len(r.Splits) > 0 {
			add(s.Row, servedFigure, explainServed(s, r))
			add(s.Row, staleFigure, explainStale(s, r))
		}
	}
	return notes
}

// mark returns the number of the footnote to a figure, or "".
func (notes costNotes) mark(row string, f figure) string {
	return xslices.Find(notes, func(n costNote) bool { return n.Figure == f && slices.Contains(n.Rows, row) }).Mark
}

func explainServed(s Setup, r PriceRow) string {
	if len(r.Cells) > 0 {
		if reads, writes := r.Cells[0].below(0.95); reads || writes {
			return failsWhenHealthy
		}
	}
	if s.Cost.ClientsCut {
		return clientsCut
	}
	if s.N == 0 {
		return ""
	}
	anyQuorum := false
	for _, x := range r.Splits {
		for side, other := range x.sides {
			replicas := s.N - other.Nodes // the side has at least as many of every key
			hasR, hasW := replicas >= s.R, replicas >= s.W
			readsFail, writesFail := side.below(0.5)
			switch {
			case side.Nodes < s.R && side.Reads.OK > side.Reads.Total()/10,
				side.Nodes < s.W && side.Writes.OK > side.Writes.Total()/10:
				return quorumNotNeeded
			case hasR && hasW && (readsFail || writesFail):
				return quorumNotEnough
			case hasW && writesFail:
				return writesNeedR
			case hasR && readsFail:
				return readsNeedW
			}
			anyQuorum = anyQuorum || side.Nodes >= min(s.R, s.W)
		}
	}
	if !anyQuorum {
		return noQuorum
	}
	return ""
}

func explainStale(s Setup, r PriceRow) string {
	across, unknown := false, false // a side served reads while the other took writes
	for _, x := range r.Splits {
		for side, other := range x.sides {
			if side.Reads.OK > 0 && other.Writes.OK > 0 {
				across = true
				unknown = unknown || side.Unacknowledged > side.Reads.OK/10
			}
		}
	}
	switch {
	case s.Cost.StaleOf == 0, s.Cost.ClientsCut:
	case s.Overlap():
		if across && s.Cost.Stale > 0 {
			return quorumsMiss
		}
	case unknown:
		return readsOfUnknown
	case s.N > 0 && !across:
		return sidesNeverMeet
	}
	return ""
}
