package machine

import (
	"fmt"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/assay-chaos/assay/harness/program/instrument"
)

// Trail is what is kept of the host calls of a run: whether two runs were the
// same, and at which call they parted. A call is its machine, time, arguments,
// result, and the bytes that it read or wrote.
type Trail struct {
	hash  uint64
	calls int
	// The lowest byte of hash after each call. Once two runs have parted, their
	// hashes differ for good, so one of the next bytes does.
	steps []byte
}

// maxSteps bounds Trail.steps. Runs that part later are told apart, not where.
const maxSteps = 64 << 20

// Hash is of all host calls so far.
func (t *Trail) Hash() uint64 { return t.hash }

// Calls is how many host calls there were.
func (t *Trail) Calls() int { return t.calls }

// Parted returns the number of the first call that two runs do not have in
// common, from 0, and whether there is one. In one case of 256 it is the call
// before. [Config].Record shows the call in a third run.
func (t *Trail) Parted(other *Trail) (call int, parted bool) {
	for i := range min(len(t.steps), len(other.steps)) {
		if t.steps[i] != other.steps[i] {
			return i, true
		}
	}
	return min(t.calls, other.calls), t.hash != other.hash
}

func (t *Trail) add(x uint64) {
	h := (t.hash ^ x) * 0x9e3779b97f4a7c15
	t.hash = h ^ h>>29
}

func (t *Trail) addBytes(b []byte) {
	if len(b) > 0 {
		t.add(xxhash.Sum64(b))
	}
}

// step ends a call.
func (t *Trail) step() {
	t.calls++
	if len(t.steps) < maxSteps {
		t.steps = append(t.steps, byte(t.hash))
	}
}

// Record stores the text of a range of host calls.
type Record = instrument.Record

// recordCall adds a completed host call to r if its number is in range.
func recordCall(r *Record, number int, at int64, m *Machine, call *hostCall, args []uint64, result errno) {
	if number < r.From || number >= r.To {
		return
	}
	var text strings.Builder
	fmt.Fprintf(&text, "#%d %v %s %s(", number, time.Duration(at), m.Name(), call.name)
	for i, a := range args {
		if i > 0 {
			text.WriteString(", ")
		}
		fmt.Fprint(&text, a)
	}
	fmt.Fprintf(&text, ") = %v", result)
	r.Calls = append(r.Calls, text.String())
}
