package view

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// FinalReader identifies the node that served a read. Its process stands in for an unknown node.
func FinalReader(o *history.Op) [2]int32 {
	node, known := o.Server()
	if !known {
		node = int(o.Node)
	}
	if node < 0 {
		return [2]int32{-1, o.Process}
	}
	return [2]int32{int32(node), -1}
}

// FinalLog holds one reader's final polls of a log, the latest first.
type FinalLog []FinalPoll

// FinalPoll is the result of a final poll.
type FinalPoll struct {
	Op       int                             // index into History.Ops
	From, To history.Value                   // the first and the last offset that it covers
	Records  map[history.Value]history.Value // by offset
}

// FinalLogs returns a log for each reader that attempted a final poll. Only a poll that follows all acknowledged sends
// counts. A poll may return a part of the log, so it covers the end only if it is empty or stays below its limit.
func FinalLogs(h *history.History, k KeyView) (logs []FinalLog) {
	quiet := int64(Beginning)
	for i := range k.Len() {
		if o := k.At(i); o.F == history.Send && o.Outcome == history.OK {
			quiet = max(quiet, o.Return)
		}
	}

	var readers [][2]int32
	for i := k.Len() - 1; i >= 0; i-- {
		o := k.At(i)
		if o.F != history.Poll || !o.Final() {
			continue
		}
		if !slices.Contains(readers, FinalReader(o)) {
			readers = append(readers, FinalReader(o))
			logs = append(logs, nil)
		}
		if o.Outcome == history.OK && o.Call > quiet {
			at := slices.Index(readers, FinalReader(o))
			logs[at] = append(logs[at], finalPollOf(h, k.Index(i)))
		}
	}
	return logs
}

func finalPollOf(h *history.History, op int) FinalPoll {
	records, end := h.Polled(&h.Ops[op])
	p := FinalPoll{Op: op, From: h.Ops[op].Arg, Records: make(map[history.Value]history.Value)}
	for n := range records.Len() {
		offset, value := records.At(n)
		p.Records[offset] = value
		p.To = max(p.To, offset)
	}
	if end || records.Len() == 0 {
		p.To = math.MaxInt64
	}
	return p
}

// Find returns the latest poll that covers the offset of a record, or -1, and whether it returned that record.
func (l FinalLog) Find(offset, value history.Value) (op int, found bool) {
	for _, p := range l {
		if p.From <= offset && offset <= p.To {
			polled, used := p.Records[offset]
			return p.Op, used && polled == value
		}
	}
	return -1, false
}
