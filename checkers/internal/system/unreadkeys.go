package system

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// The load moves on from key to key, so only the final reads show whether the earlier keys have recovered.

// unreadKey is a key whose last final read failed at a node.
type unreadKey struct {
	node int
	key  int32 // uptime.AnyKey if the node answered no final read
	// failedFor is how long all reads of the key are known to have failed.
	failedFor int64
}

func unreadKeys(in verdict.Input) (all []unreadKey) {
	if in.Account == nil || in.Account.CutShort != "" || len(in.FinalReads) < len(in.Account.Serving()) {
		return nil
	}
	for i, node := range in.Account.Serving() {
		if in.FinalReads[i] == nil { // The client may be unable to make such reads.
			all = append(all, unreadKey{node: node, key: uptime.AnyKey})
		}
		for key, read := range in.FinalReads[i] {
			if read.Unanswered && read.Elsewhere {
				all = append(all, unreadKey{node, int32(key), int64(in.Account.Settle)})
			} else if read.Unanswered {
				all = append(all, unreadKey{node: node, key: int32(key)})
			}
		}
	}
	return all
}

// judgeFinalReads revises a result if a node that served reads under the load did not answer a final read.
func (r recovery) judgeFinalReads(res verdict.Result, t *uptime.Tracker) verdict.Result {
	for _, u := range r.unread {
		reads, ok := r.readsAt(u.node, t)
		if !ok || r.damaged || !slices.Contains(r.nodes, u.node) {
			continue
		}
		reason := fmt.Sprintf("node %d did not answer the final reads", u.node)
		if u.key != uptime.AnyKey {
			reason += fmt.Sprintf(" of key %q", r.h.KeyName(u.key))
		}

		// A node that often fails may do so by chance, or may refuse the keys of other shards.
		reliable := t.FailureRate(reads) < 0.01
		if reliable && u.failedFor >= r.within() {
			res.Reason = reason + " within " + view.Span(u.failedFor)
			return r.missed(res, code.NoRecovery, r.end, r.end+u.failedFor)
		}
		reads.Key = u.key
		neverAnswered := u.failedFor > 0 || u.key == uptime.AnyKey
		if res.Verdict == verdict.Held && (reliable || (neverAnswered && t.Worked(reads))) {
			res = undecided(res, reason)
			res.Unexplained = reliable && u.failedFor > 0 && r.overloads.explain(r.end, r.end+u.failedFor, u.failedFor, false) == ""
		}
	}
	return res
}

// readsAt returns a service by which the load has read at a node.
func (r recovery) readsAt(node int, t *uptime.Tracker) (uptime.Service, bool) {
	for _, f := range r.kinds {
		id := uptime.Service{Node: node, Key: uptime.AnyKey, F: f}
		if f == history.Transact {
			id.Access = uptime.ReadOnly
		}
		if (f.ReadOnly() || f == history.Transact) && t.Worked(id) {
			return id, true
		}
	}
	return uptime.Service{}, false
}
