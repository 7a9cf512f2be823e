package spec

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// etcdEmpty begins each report, and shows that the store was empty.
const etcdEmpty = "read a=@1"

func init() {
	alphabet := []string{
		"write a=1 @2", "write a=1 @3", "write a= @3", "write a=1 ?", "write a= ?", "write a=2 !",
		"read a=1@2", "read a=2@2", "read a=@3",
	}
	families = append(families, family{
		name:    "linearizable etcd",
		options: checkers.Options{Model: etcdreport.Model},
		oracles: map[checkers.Claim]oracle{checkers.Linearizable: etcdViolated},
		small: func(yield func(checkers.Input) bool) {
			for h := range feedScripts(3, etcdEmpty, alphabet) {
				if !yield(checkers.Input{History: etcdReportOf(h)}) {
					return
				}
			}
		},
		random:     etcdRandom,
		randomSize: 6,
	})
}

// etcdViolated is the oracle for one key. A state is the revision, followed by the bytes of the value.
func etcdViolated(in checkers.Input) bool {
	stateOf := func(revision int64, value string) history.List {
		state := history.List{history.Value(revision)}
		for _, b := range value {
			state = append(state, history.Value(b))
		}
		return state
	}
	store := checktest.Object{Initial: stateOf(1, "")}
	store.Next = func(o history.Op, state history.List) []history.List {
		request, response := etcdOperation(in.History, o)
		if request.Kind == watchop.Read {
			if !slices.Equal(state, stateOf(request.At, response.Value)) {
				return nil
			}
			return []history.List{state}
		}
		change, revision := request.Changes[0], int64(state[0])+1
		deletesNothing := change.Delete && len(state) == 1
		if deletesNothing || (o.Outcome == history.OK && response.Revision != revision) {
			return nil
		}
		return []history.List{stateOf(revision, change.Value)}
	}
	return !store.Linearizable(in.History.Ops, precedes)
}

// etcdRandom simulates a store that sometimes returns to an earlier revision.
func etcdRandom(r *rand.Rand, n int) checkers.Input {
	script, values := []string{etcdEmpty}, []string{""} // from revision 1
	for range n {
		if len(values) > 1 && r.IntN(n) == 0 {
			values = values[:len(values)-1]
		}
		current, value := values[len(values)-1], []string{"", "1", "2"}[r.IntN(3)]
		if r.IntN(3) == 0 || current+value == "" {
			script = append(script, fmt.Sprint("read a=", current, "@", len(values)))
			continue
		}
		values = append(values, value)
		outcome := fmt.Sprint(" @", len(values))
		if r.IntN(n) < 2 {
			outcome = " ?"
		}
		script = append(script, "write a="+value+outcome)
	}
	h := etcdReportOf(checktest.ParseFeed(strings.Join(script, ";")))
	objectSchedule(r, h.Ops)
	return checkers.Input{History: h}
}

// etcdReportOf converts a history of the model watch. A read becomes one of the current revision.
func etcdReportOf(h *history.History) *history.History {
	for _, o := range h.Ops {
		request, response := etcdExchange(feedOperation(h, o))
		text, _ := json.Marshal(request) // plain values
		h.Texts[o.Arg] = string(text)
		if o.Outcome == history.OK {
			text, _ = json.Marshal(response)
			h.Texts[o.Out] = string(text)
		}
	}
	h.Model, h.Keys = etcdreport.Model, []string{etcdreport.AllClients}
	return h
}

func etcdExchange(in watchop.Input, out watchop.Output) (request etcdreport.Request, response etcdreport.Response) {
	switch in.Kind {
	case watchop.Read:
		request.Type, request.Range.Start, response.Revision = etcdreport.TypeRange, in.Key, in.At
		if out.Value != "" {
			kv := etcdreport.KV{Key: in.Key, Value: etcdreport.Value{Value: out.Value}, ModRevision: in.At}
			response.Range = etcdreport.Result{Count: 1, KVs: []etcdreport.KV{kv}}
		}
	case watchop.Write:
		request.Type, response.Revision = etcdreport.TypeTxn, out.Revision
		for _, c := range in.Changes {
			var action etcdreport.Action
			var result etcdreport.Result
			if c.Delete {
				action.Type, action.Delete.Key, result.Deleted = etcdreport.ActionDelete, c.Key, 1
			} else {
				action.Type, action.Put.Key, action.Put.Value.Value = etcdreport.ActionPut, c.Key, c.Value
			}
			request.Txn.OperationsOnSuccess = append(request.Txn.OperationsOnSuccess, action)
			response.Txn.Results = append(response.Txn.Results, result)
		}
	default:
		for _, r := range out.Responses {
			for i, e := range r.Events {
				if !e.Delete {
					r.Events[i].Value = etcdreport.Value{Value: e.Value}.String()
				}
			}
		}
		request.Type, request.Watch, response.Watch = etcdreport.TypeWatch, in, out
	}
	return request, response
}

// etcdOperation is the inverse of etcdExchange, except that values are quoted, as in the events of a report.
func etcdOperation(h *history.History, o history.Op) (in watchop.Input, out watchop.Output) {
	request, response := feedJSON[etcdreport.Request](h, o.Arg), feedJSON[etcdreport.Response](h, o.Out)
	switch request.Type {
	case etcdreport.TypeRange:
		in.Kind, in.Key, in.At = watchop.Read, request.Range.Start, response.Revision
		for _, kv := range response.Range.KVs {
			out.Value = kv.Value.String()
		}
	case etcdreport.TypeTxn:
		in.Kind, out.Revision = watchop.Write, response.Revision
		for _, action := range request.Txn.OperationsOnSuccess {
			in.Changes = append(in.Changes, action.Change())
		}
	default:
		in, out = request.Watch, response.Watch
	}
	return in, out
}
