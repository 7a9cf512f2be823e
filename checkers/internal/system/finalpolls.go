package system

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// checkFinalPolls is checkFinalReads for logs, which readers may poll in parts.
func checkFinalPolls(h *history.History, res verdict.Result) verdict.Result {
	var unknown string
	compared := 0
	for _, k := range view.ByKey(h.Ops) {
		logs := view.FinalLogs(h, k)
		res.Checked += len(logs)
		if len(logs) > 1 {
			compared++
		}

		pair, why := compareLogs(h, k, logs)
		if pair != nil {
			res.Violations++
		}
		if pair != nil && res.Ops == nil {
			res.Key = k.Key
			res.Ops = pair
			res.Rule = why
		}
		if why != "" {
			unknown = cmp.Or(unknown, view.KeyText(h, k.Key)+" "+why)
		}
	}

	if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Send && o.Outcome == history.OK }) {
		unknown = nothingWritten
	}
	return concludeFinalReads(h, res, compared, unknown)
}

// compareLogs returns two polls that contradict each other, and the rule that they break. If there are none, it
// returns why the logs are not known to be equal, or "" if they are.
func compareLogs(h *history.History, k view.KeyView, logs []view.FinalLog) (pair []int, why string) {
	pending := make(map[history.Value]bool)
	var records [][2]history.Value // offsets and values
	for i := range k.Len() {
		o := k.At(i)
		if o.F == history.Send && o.Outcome == history.OK {
			records = append(records, [2]history.Value{o.Out, o.Arg})
		} else if o.F == history.Send && o.Outcome == history.Info {
			pending[o.Arg] = true
		}
	}
	for _, poll := range slices.Concat(logs...) {
		for _, offset := range slices.Sorted(maps.Keys(poll.Records)) {
			records = append(records, [2]history.Value{offset, poll.Records[offset]})
		}
	}
	if len(records) > 0 && !polledEverywhere(h, k, logs) {
		why = "needs final polls by two or more readers, and at every node that had served it"
	}

	for _, r := range records {
		offset, value := r[0], r[1]
		has, lacks := -1, -1 // the first poll with the record, and the last one without it
		for _, log := range logs {
			switch poll, found := log.Find(offset, value); {
			case poll < 0:
				why = fmt.Sprintf("has a reader whose final polls do not reach offset %v: "+
					"poll until the result is empty", offset)
			case !found:
				lacks = max(lacks, poll)
			case has < 0 || poll < has:
				has = poll
			}
		}
		if has < 0 || lacks < 0 {
			continue
		}
		if !pending[value] || h.Ops[has].Return < h.Ops[lacks].Call {
			return view.Sorted(has, lacks), fmt.Sprintf("final polls must agree, and these differ at offset %v", offset)
		}
		why = "has final polls that differ, but a send of unknown outcome may have taken effect between them"
	}
	return nil, why
}

// polledEverywhere reports whether there are logs to compare, including one of each node that served the key.
func polledEverywhere(h *history.History, k view.KeyView, logs []view.FinalLog) bool {
	polled := map[int]bool{-1: true}
	for _, poll := range slices.Concat(logs...) {
		polled[readerOf(&h.Ops[poll.Op]).node] = true
	}
	for i := range k.Len() {
		if o := k.At(i); o.Outcome == history.OK && !polled[readerOf(o).node] {
			return false
		}
	}
	return len(logs) > 1
}
