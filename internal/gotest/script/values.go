package script

import (
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/harness/history"
)

// values maps the texts of a script to the numbers that clients store. Every write gets a number of its own, from
// 1 on, so that a read identifies the write that it observed. It is safe for concurrent use.
type values struct {
	mu      sync.Mutex
	written []write
}

type write struct {
	key, text string
	rejected  bool
}

func (v *values) add(key, text string) history.Value {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.written = append(v.written, write{key: key, text: text})
	return history.Value(len(v.written))
}

// retire records that the store has rejected a write.
func (v *values) retire(number history.Value) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.written[number-1].rejected = true
}

// numbers returns the numbers that a key may hold if it has a text, the latest first. There is at least one.
func (v *values) numbers(key, text string) (all []history.Value) {
	if text == "" {
		all = append(all, history.Nil)
	}
	v.mu.Lock()
	for i, w := range slices.Backward(v.written) {
		if w == (write{key: key, text: text}) {
			all = append(all, history.Value(i+1))
		}
	}
	v.mu.Unlock()
	if all == nil {
		all = append(all, v.add(key, text))
	}
	return all
}

func (v *values) text(number history.Value) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case number == history.Nil:
		return ""
	case number < 1 || number > history.Value(len(v.written)):
		return fmt.Sprintf("<%v, which the script did not write>", number)
	}
	return v.written[number-1].text
}

// quote returns a value with the number by which reports refer to it.
func (v *values) quote(number history.Value) string {
	if number == history.Nil {
		return "nothing"
	}
	return fmt.Sprintf("%.60q (value %v)", v.text(number), number)
}
