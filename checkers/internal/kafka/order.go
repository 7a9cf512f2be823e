package kafka

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// checkSendOrder checks that offsets follow the order of the sends of a transaction, and real time.
// The sends of different transactions may interleave in any way.
func (l *partition) checkSendOrder() {
	var previous *record
	for _, send := range l.sends {
		r := l.ofSend[send]
		if r == nil || r.guessed {
			continue
		}
		if previous != nil && l.txnOf[previous.send] == l.txnOf[send] && previous.offset > r.offset {
			l.found[nonmonotonicSendInside].add(l.key, func() ([]int, string) {
				return l.withProof(previous.send, previous.source, send, r.source),
					fmt.Sprintf("client %d sent %s and then %s in one transaction", l.h.Ops[send].Process, l.text(previous), l.text(r))
			})
		}
		previous = r
	}

	// Guesses count too: they give the earliest sends to the lowest offsets, so no other choice does better.
	var latest *record                  // of the records so far, the one whose send began last
	latestOf := make(map[int32]*record) // the same by process, without guesses
	for _, r := range l.records {
		by, later := l.firstReport(r), latest
		if latest == nil || l.h.Ops[by].Return >= l.h.Ops[latest.send].Call {
			by, later = l.tiedSend(r, latestOf)
		}
		if later != nil {
			l.found[nonmonotonicSend].add(l.key, func() ([]int, string) {
				ops := append(l.withRivals(later), by, r.source)
				return l.withProof(ops...), fmt.Sprintf("%s, but the later send of client %d appended %s",
					l.did(by), l.h.Ops[later.send].Process, l.text(later))
			})
		}
		if l.ties != nil && r.send != none && !r.guessed {
			if p := l.h.Ops[r.send].Process; latestOf[p] == nil || r.send > latestOf[p].send {
				latestOf[p] = r
			}
		}
		if r.send != none && (latest == nil || r.send > latest.send) {
			latest = r
		}
	}
}

// tiedSend returns an operation that reported r, and a lower record that its process then sent in the same tick.
func (l *partition) tiedSend(r *record, latestOf map[int32]*record) (by int, later *record) {
	if l.ties == nil {
		return none, nil
	}
	for _, by := range append(r.polls, r.source) {
		if later := latestOf[l.h.Ops[by].Process]; later != nil && l.ties.Precedes(by, later.send) {
			return by, later
		}
	}
	return none, nil
}

// firstReport returns the operation by whose return a record was in the log.
func (l *partition) firstReport(r *record) int {
	first := r.source
	if r.firstPoll != none && l.h.Ops[r.firstPoll].Return < l.h.Ops[first].Return {
		first = r.firstPoll
	}
	if r.send != none && !r.guessed && l.h.Ops[r.send].Out == r.offset && l.h.Ops[r.send].Return < l.h.Ops[first].Return {
		first = r.send
	}
	return first
}

// read says that a poll returned the record of a send.
type read struct{ send, poll int }

// reads returns what each transaction polled from the others, and reports those that polled from
// themselves.
func (a *analysis) reads() [][]read {
	all := make([][]read, len(a.txns))
	for _, l := range a.logs {
		for _, poll := range l.polls {
			seen, _ := a.h.Polled(&a.h.Ops[poll])
			for n := range seen.Len() {
				offset, value := seen.At(n)
				switch r, t := l.byOffset[offset], a.txnOf[poll]; {
				case r == nil || r.value != value || r.send == none:
				case a.h.Ops[poll].Return < a.h.Ops[r.send].Call, // also of a guess, which is the earliest send
					!r.guessed && a.ties.Precedes(poll, r.send):
					a.found[circularRead].add(l.key, func() ([]int, string) {
						return append(l.withRivals(r), poll),
							fmt.Sprintf("%s before the send of %s began", a.did(poll), l.text(r))
					})
				case r.guessed:
				case a.txnOf[r.send] == t:
					a.found[precommittedRead].add(l.key, func() ([]int, string) {
						return []int{r.send, poll}, fmt.Sprintf("%s, and had sent %s in the same transaction", a.did(poll), l.text(r))
					})
				default:
					all[t] = append(all[t], read{r.send, poll})
				}
			}
		}
	}
	return all
}

// commitOrder is a depth-first search from each transaction to those whose records it polled.
type commitOrder struct {
	*analysis
	reads [][]read
	state []uint8
	// latest is the last operation to be called before a transaction can commit: its own first one, or that of a
	// transaction that it polled from, directly or not. cause is the read that decides it, if any.
	latest []int
	cause  []*read
}

const (
	unvisited = iota
	onPath
	finished
)

// checkCommitOrder checks that each transaction can have committed before its records were polled.
func (a *analysis) checkCommitOrder() {
	n := len(a.txns)
	c := commitOrder{a, a.reads(), make([]uint8, n), make([]int, n), make([]*read, n)}
	for t := range a.txns {
		c.latest[t] = a.txns[t].first
	}
	for t := range a.txns {
		if c.state[t] == unvisited {
			c.search(t)
		}
	}
}

// step is a transaction on the path of the search, and the next of its reads to follow.
type step struct{ txn, next int }

func (c *commitOrder) search(from int) {
	path := []step{{txn: from}}
	c.state[from] = onPath
	for len(path) > 0 {
		s := &path[len(path)-1]
		if s.next == len(c.reads[s.txn]) {
			c.state[s.txn], path = finished, path[:len(path)-1]
			continue
		}
		r := &c.reads[s.txn][s.next]
		switch writer := c.txnOf[r.send]; c.state[writer] {
		case unvisited:
			c.state[writer], path = onPath, append(path, step{txn: writer})
			continue // and return to this read when the writer is finished
		case onPath:
			c.reportCycle(path, writer)
		default:
			c.follow(r)
		}
		s.next++
	}
}

func (c *commitOrder) reportCycle(path []step, writer int) {
	last := path[len(path)-1]
	c.found[circularRead].add(c.h.Ops[c.reads[last.txn][last.next].poll].Key, func() ([]int, string) {
		var cycle []read
		for _, s := range path[slices.IndexFunc(path, func(s step) bool { return s.txn == writer }):] {
			cycle = append(cycle, c.reads[s.txn][s.next])
		}
		ops, text := c.describe(cycle)
		return ops, "transactions polled each other's records, so none can have committed first: " + text
	})
}

// follow applies a read from a transaction that is finished.
func (c *commitOrder) follow(r *read) {
	writer, reader := c.txnOf[r.send], c.txnOf[r.poll]
	if c.latest[writer] > c.latest[reader] {
		c.latest[reader], c.cause[reader] = c.latest[writer], r
	}
	poll := &c.h.Ops[r.poll]
	late := c.h.Ops[c.latest[writer]].Call > poll.Return
	var chain []read
	if !late && c.ties != nil {
		chain = c.tiedChain(r.poll, *r, map[int]bool{})
	}
	if late || chain != nil {
		c.found[circularRead].add(poll.Key, func() ([]int, string) {
			for at := r; late && at != nil; at = c.cause[c.txnOf[at.send]] {
				chain = append(chain, *at)
			}
			ops, text := c.describe(chain)
			return ops, text + "; the last send began after the first of these polls had returned"
		})
	}
}

// tiedChain returns the reads that lead from r to a send that follows a poll in its process and tick, or nil.
func (c *commitOrder) tiedChain(poll int, r read, visited map[int]bool) []read {
	writer := c.txnOf[r.send]
	if c.ties.Precedes(poll, r.send) {
		return []read{r}
	}
	if visited[writer] || c.latest[writer] < poll {
		return nil
	}
	visited[writer] = true
	for _, next := range c.reads[writer] {
		if chain := c.tiedChain(poll, next, visited); chain != nil {
			return append([]read{r}, chain...)
		}
	}
	return nil
}

func (a *analysis) describe(reads []read) (ops []int, text string) {
	const most = 4
	var parts []string
	for i, r := range reads {
		ops = append(ops, r.send, r.poll)
		if send := &a.h.Ops[r.send]; i < most {
			parts = append(parts, fmt.Sprintf("client %d polled %s of %s from client %d", a.h.Ops[r.poll].Process, a.value(send.Arg), view.KeyText(a.h, send.Key), send.Process))
		} else if i == most {
			parts = append(parts, "…")
		}
	}
	return ops, strings.Join(parts, ", ")
}

// value writes the value of a record, shortened.
func (a *analysis) value(v history.Value) string {
	if v == history.Nil {
		return v.String()
	}
	return optext.Value(a.h, v)
}
