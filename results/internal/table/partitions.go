package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

const partitionsHeading = "In a partition"

// A reach says on which sides of the measured partitions one kind of operation was served.
type reach int

const (
	nowhere reach = iota
	largerSide
	someSides
	everywhere
)

// servingShare is the share of its requests that a side must serve to count as serving. Stores that rebalance or
// fail over need a moment, and a side that is refused has a few successes from before the partition took effect.
const servingShare = 0.5

// reachOf returns where the splits served the operations that of selects, and false if there were none.
func reachOf(splits []Split, of func(Side) checkers.Availability) (reach, bool) {
	var sides, serving, misplaced int
	for _, split := range splits {
		for side, other := range split.sides {
			if of(side).Total() == 0 {
				continue
			}

			serves := of(side).Ratio() >= servingShare
			sides++
			if serves {
				serving++
			}
			if serves != (side.Nodes > other.Nodes) {
				misplaced++
			}
		}
	}

	switch {
	case serving == 0:
		return nowhere, sides > 0
	case serving == sides:
		return everywhere, true
	case misplaced == 0:
		return largerSide, true
	}
	return someSides, true
}

// A service is where a row served reads and writes during partitions.
type service struct{ reads, writes reach }

// serviceOf returns false if a row's partitions were not measured on both sides.
func (m *Matrix) serviceOf(row string) (s service, ok bool) {
	splits := m.Prices.row(row).Splits
	var read, written bool
	s.reads, read = reachOf(splits, func(side Side) checkers.Availability { return side.Reads })
	s.writes, written = reachOf(splits, func(side Side) checkers.Availability { return side.Writes })
	return s, read && written && !m.setup(row).Cost.ClientsCut
}

// cannotSplit reports whether a row had partitions, but only one node. It then seems both consistent and available.
func (m *Matrix) cannotSplit(row string) bool {
	measured := m.Prices.row(row)
	unsplit := len(measured.Cells) > 0 && len(measured.Splits) == 0
	return unsplit && m.setup(row).N == 1 && slices.Contains(m.Columns, "partition")
}

func (m *Matrix) servedNothing(row string) bool {
	s, ok := m.serviceOf(row)
	return ok && s == service{nowhere, nowhere}
}

var reachWords = map[reach]string{
	nowhere:    "stop",
	largerSide: "work only on the larger side",
	someSides:  "work only at some nodes",
	everywhere: "work at every node",
}

func (s service) String() string {
	if s.reads == s.writes {
		return "reads and writes " + reachWords[s.reads]
	}
	return "reads " + reachWords[s.reads] + ", and writes " + reachWords[s.writes]
}

// partitions says what each row does during a partition, and what it has thereby chosen in the sense of the CAP
// theorem. Rows that behave alike share a sentence.
func (m *Matrix) partitions() (lines []string) {
	rows := xslices.Filter(m.settings(), func(row string) bool {
		_, ok := m.serviceOf(row)
		return ok
	})
	if m.Interrupted {
		return nil
	}

	if single := xslices.Filter(m.settings(), m.cannotSplit); len(single) > 0 {
		lines = append(lines, m.subject(single)+": a single replica cannot be split, so only its clients were cut off.")
	}
	for _, alike := range xslices.GroupBy(rows, m.behaviour) {
		lines = append(lines, fmt.Sprintf("%s: %s.", m.subject(alike), m.behaviour(alike[0])))
	}

	byChoice := map[choice][]string{}
	for _, row := range rows {
		byChoice[m.choiceOf(row)] = append(byChoice[m.choiceOf(row)], row)
	}
	for _, c := range []choice{consistency, availability, neither, noService} {
		if byChoice[c] != nil {
			lines = append(lines, fmt.Sprintf("%s: %s.", c, m.subject(byChoice[c])))
		}
	}
	return lines
}

// subject names some rows. It has their quorums if the matrix has only one setting.
func (m *Matrix) subject(rows []string) string {
	names := m.names(rows)
	if len(m.names(m.settings())) == 1 {
		names = xslices.Map(rows, func(row string) string { return cmp.Or(m.setup(row).variant(), row) })
	}
	return textfmt.List(names)
}

// behaviour describes a row's service, and the worst that its reads can return.
func (m *Matrix) behaviour(row string) string {
	s, _ := m.serviceOf(row)
	parts := []string{s.String()}
	switch {
	case s.reads == nowhere:
		return parts[0]
	case m.setup(row).Cost.Stale > 0:
		parts = append(parts, "a read can be stale")
	case m.underPartition(checkers.FreshReads, row) == brokenMark:
		parts = append(parts, "a read can be stale, although none was while the measured partitions lasted")
	case m.underPartition(checkers.FreshReads, row) == heldMark && m.underPartition(checkers.Linearizable, row) == brokenMark:
		parts = append(parts, "no read was stale, but clients can disagree about a write in progress")
	}
	return strings.Join(parts, "; ")
}

// underPartition returns the mark of a claim under partitions alone. A broken promise counts as any other break.
func (m *Matrix) underPartition(claim checkers.Claim, row string) *mark {
	k := m.cellAt(string(claim), row, "partition").mark()
	if k == alarmMark {
		return brokenMark
	}
	return k
}

// A choice is what a row keeps during a partition. It is "" if the matrix has not checked enough to say.
type choice string

const (
	consistency  choice = "Consistency (CP: linearizable)"
	availability choice = "Availability (AP: every node serves)"
	neither      choice = "Neither CP nor AP"
	noService    choice = "Not classified, because nothing is served"
)

func (m *Matrix) choiceOf(row string) choice {
	s, _ := m.serviceOf(row)
	linearizable := m.underPartition(checkers.Linearizable, row)
	switch {
	case s == service{everywhere, everywhere}:
		return availability
	case m.servedNothing(row):
		return noService
	case linearizable == brokenMark:
		return neither
	case linearizable == heldMark:
		return consistency
	}
	return ""
}

// aboutValues lists the claims that a row keeps without merit while it serves nothing.
var aboutValues = []checkers.Claim{checkers.Linearizable, checkers.FreshReads, checkers.NoLostWrites}

// withoutIdle divides the rows that kept a claim into those that deserve the credit, and those that served nothing.
func (m *Matrix) withoutIdle(claim string, rows []string) (serving, idle []string) {
	if !slices.Contains(aboutValues, checkers.Claim(claim)) || !slices.Contains(m.Columns, "partition") {
		return rows, nil
	}
	idle = xslices.Filter(rows, m.servedNothing)
	return xslices.Without(rows, idle...), idle
}
