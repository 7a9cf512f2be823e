package system

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Side is how one side of a partition served, while it was in force.
type Side struct {
	Fault         int   `json:"fault"`
	Nodes         []int `json:"nodes"`
	Reads, Writes Availability
}

// AvailabilityBySide counts, for each partition that was proved to take effect, to
// last and to heal, what clients of each of its sides asked for and got: operations
// that were called after the first proof and had returned when the partition was
// healed, while no other fault was in force. Partitions without two sides that are
// apart are left out (see [history.Partition.Sides]).
func AvailabilityBySide(in verdict.Input) []Side {
	var rows []Side
	h, lasts := in.History, provesLasting(in)
	for i := range h.Faults {
		f := &h.Faults[i]
		sides := f.Partition.Sides()
		if sides == nil || unproved(f, lasts) != "" {
			continue
		}
		from, to := f.Effect.At, f.End
		calm := calmWithin(in, i, from, to)
		for _, nodes := range sides {
			of := func(reads bool) Availability {
				a := AvailabilityOf(h, func(o *history.Op) bool {
					return o.Call >= from && o.Return <= to && calm(o.Call, o.Return) && o.F.ReadOnly() == reads && slices.Contains(nodes, int(o.Node))
				})
				a.Phase = history.PhaseFaults
				return a
			}
			rows = append(rows, Side{Fault: f.ID, Nodes: nodes, Reads: of(true), Writes: of(false)})
		}
	}
	return rows
}

// calmWithin reports whether no fault but one was in force at any time of an
// interval. A fault lasts until the nodes that it restarted are ready.
func calmWithin(in verdict.Input, but int, from, to int64) func(a, b int64) bool {
	type during struct{ start, end int64 }
	var others []during
	if in.Account != nil {
		for _, j := range in.Account.Rejoins {
			others = append(others, during{j.From, j.To})
		}
	}
	h := in.History
	for i := range h.Faults {
		if f := &h.Faults[i]; i != but && f.Start <= to && f.End >= from {
			others = append(others, during{f.Start, f.End})
		}
	}
	return func(a, b int64) bool {
		for _, o := range others {
			if o.start <= b && o.end >= a {
				return false
			}
		}
		return true
	}
}

// SideOptions say what the sides of a partition should do.
type SideOptions struct {
	// Read and Write are how many nodes a side must have to serve reads, and
	// writes: R and W where every node is a replica, and more if reads write
	// back or writes ask for stamps. 0: nothing is predicted.
	Read, Write int
	// MayRead, if not 0, is from how many nodes on a side with fewer than Read serves some reads
	// all the same: those that have nothing to write back. Its reads are not judged.
	MayRead int
	// Ratio is the least part that a side that can serve should, and 1 - Ratio
	// the greatest part that one that cannot may; 0.9 when zero.
	Ratio float64
	// MinOps is how many operations of a kind a side, or all of one size, must
	// have been asked for; 10 when zero.
	MinOps int
}

// ServesBySideWith judges whether the sides of partitions serve what their number
// of nodes allows, and nothing else: with f of N replicas out of reach, writes
// succeed iff N - f >= W, and reads iff N - f >= R. (D. Gifford, "Weighted voting
// for replicated data", SOSP 1979.) Sides that were asked for too little to judge
// each are judged together with those of as many nodes. Its rate is that of sides,
// reads and writes apart.
func ServesBySideWith(opts SideOptions) verdict.Checker {
	if opts.Ratio == 0 {
		opts.Ratio = 0.9
	}
	if opts.MinOps == 0 {
		opts.MinOps = 10
	}
	return unlessCallsWereDelayed(func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		res, fit := view.Answer(verdict.ServesBySide, h)
		if !fit {
			return res
		}
		if opts.Read == 0 || opts.Write == 0 {
			res.Code, res.Reason = code.Unsuitable, "the availability of a side cannot be predicted: it depends on how many replicas of each key the side has"
			return res
		}
		rows := AvailabilityBySide(in)
		var told []string
		why := ""
		for _, s := range opts.judged(rows) {
			res.Checked++
			told = append(told, s.String())
			if should, wrong := opts.wrong(s); wrong {
				if res.Violations++; res.Violations == 1 {
					why = fmt.Sprintf("in %s %s, but %s: the quorum is %d", s.when, s, should, s.need)
					if res.Code = code.Unavailable; s.nodes < s.need {
						res.Code = code.ServedWithoutQuorum
					}
				}
			}
		}
		if res.Checked > 0 {
			res.Rate = verdict.RateOf(res.Violations, res.Checked, "side")
		}
		switch {
		case res.Violations > 0:
			res.Verdict = verdict.Broken
			res.Reason = fmt.Sprintf("%s: %s", res.Rate, why)
		case len(rows) == 0:
			res.Code, res.Reason = code.NoEvidence, "no partition was verified to separate two sides until it was healed"
		case res.Checked == 0:
			res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("no side received %d reads or writes while the partition was the only fault", opts.MinOps)
		default:
			const most = 4
			if len(told) > most {
				told = append(told[:most], fmt.Sprintf("and so on, %d in total", res.Checked))
			}
			res.Verdict = verdict.Held
			res.Reason = "availability matches the quorums: " + strings.Join(told, ", ")
		}
		return res
	})
}

// service is how the reads or the writes of a side, or of several of one size, went.
type service struct {
	when, who, what  string
	nodes, need, may int
	Availability
}

func (s service) String() string {
	return fmt.Sprintf("%s served %s of %s %s", s.who, percent(s.Ratio()), textfmt.Count(s.Total()), s.what)
}

// judged returns what there is to judge: the sides that were asked for enough, and then
// the others, those of one size together, if that is enough.
func (o SideOptions) judged(rows []Side) []service {
	var enough, few []service
	for _, row := range rows {
		for _, s := range []service{
			{what: "reads", need: o.Read, may: o.MayRead, Availability: row.Reads},
			{what: "writes", need: o.Write, Availability: row.Writes},
		} {
			s.when, s.who, s.nodes = fmt.Sprintf("fault %d", row.Fault), nodesText(row.Nodes), len(row.Nodes)
			if 0 < s.may && s.may <= s.nodes && s.nodes < s.need {
				continue
			}
			if s.Total() >= o.MinOps {
				enough = append(enough, s)
				continue
			}
			i := slices.IndexFunc(few, func(f service) bool { return f.nodes == s.nodes && f.what == s.what })
			if i < 0 {
				few = append(few, s)
				continue
			}
			f := &few[i]
			f.when, f.who = "several partitions", fmt.Sprintf("sides of %s", textfmt.Plural(s.nodes, "node"))
			f.OK, f.Fail, f.Info = f.OK+s.OK, f.Fail+s.Fail, f.Info+s.Info
		}
	}
	return append(enough, slices.DeleteFunc(few, func(s service) bool { return s.Total() < o.MinOps })...)
}

// wrong says what a side should do, and whether it does something else.
func (o SideOptions) wrong(s service) (should string, wrong bool) {
	if s.nodes >= s.need {
		return "should", s.Ratio() < o.Ratio
	}
	refused := float64(s.Total()-s.OK) / float64(s.Total()) // subtracting ratios would round at the bound
	return "should not", refused < o.Ratio
}

func nodesText(nodes []int) string {
	words := make([]string, len(nodes))
	for i, n := range nodes {
		words[i] = fmt.Sprintf("n%d", n)
	}
	return strings.Join(words, " ")
}
