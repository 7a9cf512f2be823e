package ledger

import (
	"github.com/assay-chaos/assay/harness"
)

// mostHits bounds the hits of one fault on one node.
const mostHits = 1000

// hits is what disk faults have done since the last [Ledger.TakeHits].
type hits struct {
	harness.DiskHits
	calls map[callKind]int // index in Hits
}

type callKind struct {
	effect harness.DiskEffect
	file   string
}

// Damaged notes changes to stored data.
func (l *Ledger) Damaged(all ...harness.DiskHit) {
	room := min(len(all), mostHits-len(l.hits.Hits))
	l.hits.Hits, l.hits.More = append(l.hits.Hits, all[:room]...), l.hits.More+len(all)-room
}

// Affected notes a call that a fault has affected. Of the calls on one file it keeps the first offset.
func (l *Ledger) Affected(effect harness.DiskEffect, file string, offset int64) {
	h, kind := &l.hits, callKind{effect, file}
	switch i, known := h.calls[kind]; {
	case known:
		h.Hits[i].Calls++
	case len(h.Hits) == mostHits:
		h.More++
	default:
		if h.calls == nil {
			h.calls = map[callKind]int{}
		}
		h.calls[kind] = len(h.Hits)
		h.Hits = append(h.Hits, harness.DiskHit{Effect: effect, File: file, Offset: offset, Calls: 1})
	}
}

// TakeHits returns the hits so far, and forgets them. Node is left to the caller.
func (l *Ledger) TakeHits() harness.DiskHits {
	taken := l.hits.DiskHits
	l.hits = hits{}
	return taken
}
