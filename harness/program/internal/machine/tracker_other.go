//go:build !linux

package machine

import "iter"

// tracker would know which pages of some memory were accessed. Here every page is compared.
type tracker struct{}

func track([]byte) *tracker { return nil }

func (*tracker) touched(_ []byte, start, end int64) iter.Seq2[int64, int64] {
	return func(yield func(from, to int64) bool) { yield(start, end) }
}

func (*tracker) discard([]byte) bool { return false }
func (*tracker) close()              {}
