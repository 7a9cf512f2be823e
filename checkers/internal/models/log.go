package models

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// logModel keeps the records as history.Records. Offsets begin at 0 or above and ascend,
// with or without gaps.
func logModel() *Model {
	m := sequenceModel(verdict.ModelLog, func(all history.List, s *Step) (bool, history.List) {
		if s.F == history.Poll {
			return polls(all, s), all
		}
		if s.Out < 0 || len(all) > 0 && s.Out <= all[len(all)-2] {
			return !s.Known, all
		}
		return true, append(all, s.Out, s.Arg)
	})
	m.Convert = func(h *history.History, o *history.Op, _ verdict.Options) (Step, bool, error) {
		s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: o.Arg, Arg2: o.Limit()}
		switch o.F {
		case history.Send:
			s.Out = o.Out
			return s, o.Outcome != history.Fail, nil
		case history.Poll:
			records, _ := h.Polled(o)
			s.list = history.List(records)
			return s, s.Known, nil
		}
		return s, false, unsupported(m.Name, o)
	}
	m.Infer = inferOffsets
	m.Print = func(h *history.History, state any) string {
		if g := state.(gathered); !g.any {
			return optext.Records(h, history.Records(g.all))
		}
		return "?"
	}
	return m
}

// polls reports whether a log answers a poll as the step says.
func polls(all history.List, s *Step) bool {
	all = all[2*sort.Search(len(all)/2, func(k int) bool { return all[2*k] >= s.Arg }):]
	limit := cmp.Or(s.Arg2, history.Value(len(s.list)/2))
	return slices.Equal(s.list, all[:2*min(limit, history.Value(len(all)/2))])
}

// inferOffsets gives sends of unknown outcome the offsets at which their values were
// polled and which no acknowledged send has. Among sends of one value the earlier call gets
// the lower offset: neither has an end, so they can change places in any order that has it
// the other way round. The others get no offset and do nothing, since a record that nobody
// saw cannot be told from a gap.
func inferOffsets(steps []Step) {
	polled := make(map[history.Value]history.Value) // by offset
	for i := range steps {
		records := history.Records(steps[i].list)
		for k := range records.Len() {
			offset, value := records.At(k)
			polled[offset] = value
		}
	}
	unknown := make(map[history.Value][]*Step) // by value, in the order of calls
	for i := range steps {
		if s := &steps[i]; !s.Known {
			s.Out, unknown[s.Arg] = history.Nil, append(unknown[s.Arg], s)
		} else if s.F == history.Send {
			delete(polled, s.Out)
		}
	}
	for _, offset := range slices.Sorted(maps.Keys(polled)) {
		if sends := unknown[polled[offset]]; len(sends) > 0 {
			sends[0].Out, unknown[polled[offset]] = offset, sends[1:]
		}
	}
}
