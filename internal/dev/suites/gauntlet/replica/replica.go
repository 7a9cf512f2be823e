// Package replica is the protocol of the gauntlet's store. The primary serves all clients
// from a log, and the other nodes periodically copy its values.
package replica

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"maps"
	"strings"
	"time"
)

const (
	Primary      = 0
	CopyInterval = 50 * time.Millisecond
	Port         = 7000
	DataDir      = "/data"
)

// Defect is a way to misbehave.
type Defect string

const (
	None       Defect = "none"
	StaleReads Defect = "stale-reads" // a read returns the first value of its key
	NoSync     Defect = "no-sync"
	Panic      Defect = "panic"
	Divergence Defect = "divergence" // the other nodes get no values
	NoAnswers  Defect = "no-answers" // to reads and writes
)

// Op is the kind of a request.
type Op int

const (
	Get Op = iota
	Put
	Inspect // all values, for the harness
	Copy    // all values, for another node
)

// Request is a message to a replica. A Defect that is not empty replaces the replica's.
type Request struct {
	Op         Op
	Key, Value string
	Defect     Defect
}

// Values is the answer to every request.
type Values map[string]string

// Effects are what the host must do for a request, in this order.
type Effects struct {
	Append []byte
	Sync   bool
	Answer Values // nil: none
}

// Replica is the state of a node.
type Replica struct {
	values, first Values
	defect        Defect
}

// Recover returns the replica that wrote a log, and the length of the log's intact prefix.
func Recover(log []byte) (r *Replica, intact int) {
	r = &Replica{values: Values{}, first: Values{}}
	for line := range bytes.Lines(log) {
		fields := strings.Split(string(line), "\t")
		if len(fields) != 3 || !bytes.Equal(line, record(fields[0], fields[1])) {
			break
		}
		r.put(fields[0], fields[1])
		intact += len(line)
	}
	return r, intact
}

func record(key, value string) []byte {
	text := fmt.Appendf(nil, "%s\t%s\t", key, value)
	return fmt.Appendf(text, "%x\n", crc32.ChecksumIEEE(text))
}

func (r *Replica) put(key, value string) {
	r.values[key] = value
	if r.first[key] == "" {
		r.first[key] = value
	}
}

// Adopt stores the primary's answer to Copy.
func (r *Replica) Adopt(v Values) { r.values = v }

// Handle serves a request. A read also waits for a sync, so that it returns only durable values.
func (r *Replica) Handle(q Request) Effects {
	if q.Defect != "" {
		r.defect = q.Defect
	}
	sync := r.defect != NoSync
	switch {
	case r.defect == Panic:
		panic("planted defect")
	case q.Op == Copy && r.defect == Divergence:
		return Effects{Answer: Values{}}
	case q.Op == Copy, q.Op == Inspect:
		return Effects{Answer: maps.Clone(r.values)}
	case r.defect == NoAnswers:
		return Effects{}
	case q.Op == Put:
		r.put(q.Key, q.Value)
		return Effects{Append: record(q.Key, q.Value), Sync: sync, Answer: Values{}}
	case r.defect == StaleReads:
		return Effects{Sync: sync, Answer: Values{q.Key: r.first[q.Key]}}
	}
	return Effects{Sync: sync, Answer: Values{q.Key: r.values[q.Key]}}
}
