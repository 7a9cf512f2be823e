package script

import (
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/harness/history"
)

// values maps the texts of a script to the numbers that clients store. Every write gets a number of its own, so
// that a read identifies the write that it observed. It is safe for concurrent use.
type values struct {
	mu      sync.Mutex
	written []write
}

// firstValue is above those of the workload, so that reports can name the script's values. No write has the number
// below it.
const firstValue history.Value = 1_000_001

type write struct {
	key, text string
	rejected  bool
}

func (v *values) add(key, text string) history.Value {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.written = append(v.written, write{key: key, text: text})
	return firstValue + history.Value(len(v.written)-1)
}

// retire records that the store has rejected a write.
func (v *values) retire(number history.Value) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.written[number-firstValue].rejected = true
}

// numbers returns the numbers that a key may hold if it has a text, the latest first. There is at least one.
func (v *values) numbers(key, text string) (all []history.Value) {
	if text == "" {
		all = append(all, history.Nil)
	}
	v.mu.Lock()
	for i, w := range slices.Backward(v.written) {
		if w == (write{key: key, text: text}) {
			all = append(all, firstValue+history.Value(i))
		}
	}
	v.mu.Unlock()
	if all == nil {
		all = append(all, firstValue-1)
	}
	return all
}

func (v *values) text(number history.Value) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case number == history.Nil:
		return ""
	case number < firstValue || number >= firstValue+history.Value(len(v.written)):
		return fmt.Sprintf("<%v, which the script did not write>", number)
	}
	return v.written[number-firstValue].text
}

func (v *values) quote(number history.Value) string {
	if number == history.Nil {
		return "nothing"
	}
	return fmt.Sprintf("%.60q", v.text(number))
}
