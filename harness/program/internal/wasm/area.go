package wasm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"iter"
)

// Area is the end of the memory of a program that has counters. The program does not know of it,
// and moves it whenever the memory grows. It holds the number of notes, the notes, and the counters.
type Area []byte

const (
	notesAt, noteSize       = 16, 16
	maxNotes                = (countersAt - notesAt) / noteSize
	countersAt, counterSize = pageSize, 8

	watched = 1 << 63 // a bit of a counter
)

// AreaSize returns the size in bytes of an Area, which is a whole number of pages.
func AreaSize(counters int) int {
	return (countersAt + counters*counterSize + pageSize - 1) / pageSize * pageSize
}

func (a Area) counter(i int) []byte { return a[countersAt+i*counterSize:] }

// Watch makes each increment of a [Counter] that is Watchable leave a note.
func (a Area) Watch(counter int) {
	b := a.counter(counter)
	binary.LittleEndian.PutUint64(b, binary.LittleEndian.Uint64(b)|watched)
}

// TakeCounts adds the counters to sums, unless keep is false, and resets them.
func (a Area) TakeCounts(sums []uint64, keep bool) {
	for i := range sums {
		b := a.counter(i)
		if n := binary.LittleEndian.Uint64(b); n&^watched != 0 {
			binary.LittleEndian.PutUint64(b, n&watched)
			if keep {
				sums[i] += n &^ watched
			}
		}
	}
}

// Note is one increment of a watched counter.
type Note struct {
	Counter int
	// Return is the return address, if the counter is at the entry of a function.
	Return uint64
}

// HasNotes reports whether TakeNotes would return anything.
func (a Area) HasNotes() bool { return binary.LittleEndian.Uint64(a) != 0 }

// TakeNotes removes the notes. It returns them in order, and the number of later ones that did not
// fit. The sequence is valid until the program runs again.
func (a Area) TakeNotes() (notes iter.Seq[Note], lost int) {
	n := int(binary.LittleEndian.Uint64(a))
	clear(a[:notesAt])
	return func(yield func(Note) bool) {
		for i := range min(n, maxNotes) {
			b := a[notesAt+i*noteSize:]
			if !yield(Note{int(binary.LittleEndian.Uint64(b)), binary.LittleEndian.Uint64(b[8:])}) {
				return
			}
		}
	}, max(0, n-maxNotes)
}

// countersName begins the custom section that lists the counters.
const countersName = "\x0eassay.counters"

func appendCounters(module []byte, counters []Counter) []byte {
	section := []byte(countersName)
	for _, c := range counters {
		watchable := 0
		if c.Watchable {
			watchable = 1
		}
		for _, n := range []int{c.Function, c.From, c.To, watchable} {
			section = binary.AppendUvarint(section, uint64(n))
		}
	}
	return append(binary.AppendUvarint(append(module, customSection), uint64(len(section))), section...)
}

// Counters returns the counters of a module that [AdaptCounted] has made, in the order of the [Area].
func Counters(module []byte) ([]Counter, error) {
	in := &reader{b: module}
	in.take(len(wasmHeader))
	for len(in.b) > 0 {
		id := in.take(1)[0]
		content, ok := bytes.CutPrefix(in.take(int(in.uint())), []byte(countersName))
		if id != customSection || !ok {
			continue
		}
		var counters []Counter
		r := &reader{b: content}
		for len(r.b) > 0 {
			counters = append(counters, Counter{Function: int(r.uint()), From: int(r.uint()), To: int(r.uint()), Watchable: r.uint() != 0})
		}
		return counters, r.err
	}
	return nil, errors.New("the WebAssembly module has no counters")
}
