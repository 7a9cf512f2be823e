package simstore

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

// Coding converts between the workload's keys and numbers, and the bytes in the store.
type Coding struct {
	*Profile
	// empty has, by key, the one number that is stored as an empty value. The clients of a run share
	// it. It is nil without the variation empty-values.
	empty map[string]history.Value
}

// Encode returns the value that stands for a number under a key of the workload.
func (c Coding) Encode(key string, v history.Value) []byte {
	if c.empty != nil && v%3 == 1 {
		if chosen, ok := c.empty[key]; !ok || chosen == v {
			c.empty[key] = v
			return []byte{}
		}
	}
	if c.binaryValues {
		return c.binary(v)
	}
	return slices.Concat(padding[:c.paddingSize(v)], decimal(v))
}

// Decode is the inverse of Encode. The error is [harness.ErrGarbled] if no client wrote the value.
func (c Coding) Decode(key string, value []byte) (history.Value, error) {
	if v, ok := c.empty[key]; ok && len(value) == 0 {
		return v, nil
	}
	if !c.binaryValues {
		return kv.DecodeNumber(string(value))
	}
	if v, ok := binaryNumber(value); ok && bytes.Equal(value, c.binary(v)) {
		return v, nil
	}
	return history.Nil, fmt.Errorf("%w: %d bytes that begin with %.24q", harness.ErrGarbled, len(value), value)
}

// exact reports whether the values are more than decimal text.
func (c Coding) exact() bool { return c.binaryValues || c.empty != nil }

// DecodeAll returns the numbers of siblings in ascending order, or nil if there are none.
func (c Coding) DecodeAll(key string, values [][]byte) (history.List, error) {
	var l history.List
	for _, value := range values {
		v, err := c.Decode(key, value)
		if err != nil {
			return nil, err
		}
		l = append(l, v)
	}
	slices.Sort(l)
	return l, nil
}

// Held makes r a replica that holds a value, or siblings if they are not nil.
func (c Coding) Held(r *harness.Replica, key string, value []byte, siblings [][]byte) (err error) {
	r.Present = true
	switch {
	case siblings != nil:
		if r.Values, err = c.DecodeAll(key, siblings); err != nil && c.exact() {
			r.Values, err = history.List{history.Garbage}, nil
		}
	case c.exact():
		r.Value = c.decodeOrGarbage(key, value)
	default:
		kv.Held(r, string(value))
	}
	return err
}

func (c Coding) decodeOrGarbage(key string, value []byte) history.Value {
	if v, err := c.Decode(key, value); err == nil {
		return v
	}
	return history.Garbage
}

// Mismatch returns the error of a compare-and-set that found a different value.
func (c Coding) Mismatch(key string, found bool, value []byte) error {
	switch {
	case !found:
		return harness.Mismatch(history.Nil)
	case c.exact():
		return harness.Mismatch(c.decodeOrGarbage(key, value))
	}
	v, err := c.Decode(key, value)
	if err != nil {
		return err
	}
	return harness.Mismatch(v)
}

func decimal(v history.Value) []byte { return strconv.AppendInt(nil, int64(v), 10) }

// padding is that of the largest values of large-values. It stands in front, so that a value is no
// number any more if it loses its end.
var padding = bytes.Repeat([]byte{' '}, 40<<10)

// paddingSize makes most large values span sectors of a disk, and some span blocks of a log.
func (p *Profile) paddingSize(v history.Value) int {
	switch {
	case !p.largeValues:
		return 0
	case v%32 == 0:
		return len(padding)
	}
	return 600 * int(v&3)
}

// largestValue is the limit of the HTTP API.
const largestValue = 1 << 20

// edges are the first and last bytes of binary values: those that code for text would trim or reject.
const edges = "\x00\n \xff"

// noise fills binary values.
var noise = sync.OnceValue(func() []byte {
	b := make([]byte, largestValue+256)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // it never fails
	return b
})

// binary returns the binary value of a number:
//
//	edge | decimal number | 0 | noise | edge
func (p *Profile) binary(v history.Value) []byte {
	n := uint64(v)
	head := slices.Concat([]byte{edges[n%4]}, decimal(v), []byte{0})
	filler := noise()[n%256:][:max(0, p.binarySize(v)-len(head)-1)]
	return slices.Concat(head, filler, []byte{edges[n/4%4]})
}

// binarySize returns the length of a binary value. Many are at the limits of varints, pages, the
// log's blocks and 16-bit lengths.
func (p *Profile) binarySize(v history.Value) int {
	n := uint64(v)
	switch {
	case n%4000 == 1000 && !p.Causal(): // three would exceed the limit of a key's siblings
		return largestValue
	case n%100 == 0:
		return [...]int{1 << 16, 1<<15 - 1, 1<<16 + 1, 1 << 15, 1<<15 + 1, 1<<16 - 1}[n/100%6]
	case n%25 == 0:
		return [...]int{1<<12 - 1, 1 << 12, 1<<12 + 1, 1<<14 - 1, 1 << 14}[n/25%5]
	case n%5 == 0:
		return [...]int{127, 128, 255, 256, 512, 1024}[n/5%6]
	}
	return p.paddingSize(v) + int(n%23)
}

// binaryNumber returns the number at the beginning of a binary value.
func binaryNumber(value []byte) (history.Value, bool) {
	if len(value) == 0 {
		return 0, false
	}
	digits, _, found := bytes.Cut(value[1:min(len(value), 22)], []byte{0})
	v, err := strconv.ParseInt(string(digits), 10, 64)
	return history.Value(v), found && err == nil
}

// valueText returns a value without its padding or noise, for people.
func valueText(value []byte) string {
	if v, ok := binaryNumber(value); ok {
		return string(decimal(v))
	}
	if len(value) == 0 {
		return `""`
	}
	return string(bytes.TrimLeft(value, " "))
}
