package harness

import (
	"sync/atomic"

	"github.com/assay-chaos/assay/harness/history"
)

// A client is replaced after this many definite failures in a row of one kind of operation. A healthy
// system also refuses some kinds, such as transactions that conflict, so those need more.
const (
	reopenAfter          = 3
	reopenAfterRefusable = 10
)

// connection is what the run knows about the health of a worker's client.
type connection struct {
	epoch    uint32            // its node's epoch when it was opened
	failures map[history.F]int // consecutive definite failures
}

// epochs counts, by node, how often a fault on the node has begun or was healed.
type epochs []atomic.Uint32

func (e epochs) advance(nodes []int) {
	for _, n := range nodes {
		if n >= 0 && n < len(e) {
			e[n].Add(1)
		}
	}
}

// mustReopen reports whether a worker needs a new client after an operation that ended with err.
func (cn *connector) mustReopen(s *slot, err error) bool {
	_, compared := Saw(err)
	switch {
	case err == nil, compared:
		delete(s.conn.failures, s.op.F)
		return false
	case !IsDefinite(err):
		return true // the answer may still arrive on this connection
	case cn.test.KeepClients || s.client == nil:
		return false
	case s.conn.epoch != cn.epochs[s.node].Load():
		return true
	}
	if s.conn.failures == nil {
		s.conn.failures = map[history.F]int{}
	}
	s.conn.failures[s.op.F]++
	if mayBeRefused(s.op.F) {
		return s.conn.failures[s.op.F] >= reopenAfterRefusable
	}
	return s.conn.failures[s.op.F] >= reopenAfter
}
