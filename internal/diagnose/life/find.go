package life

import (
	"bytes"
	"slices"
)

// maxGap bounds the bytes between a key and its value, such as lengths, revisions and field names.
const maxGap = 24

// finder recognizes one write in stored data.
type finder struct {
	key, value []byte
	others     [][]byte // the other keys of the run
}

// find returns the first range that begins with the key and ends with the value, or the length 0.
func (f *finder) find(data []byte) (offset, length int) {
	for len(f.key) > 0 && len(f.value) > 0 {
		i := bytes.Index(data[offset:], f.key)
		if i < 0 {
			break
		}
		if n := f.valueIn(data[offset+i+len(f.key):]); n > 0 {
			return offset + i, len(f.key) + n
		}
		offset += i + 1
	}
	return 0, 0
}

// valueIn returns where the value ends in the data that follows a key, or 0. An adjacent digit would make the key
// or the value part of a longer one.
func (f *finder) valueIn(rest []byte) int {
	digit := func(i int) bool { return i < len(rest) && '0' <= rest[i] && rest[i] <= '9' }
	for gap := range min(maxGap+1, len(rest)) {
		end := gap + len(f.value)
		if !bytes.HasPrefix(rest[gap:], f.value) || digit(end) || gap > 0 && (digit(0) || digit(gap-1)) {
			continue
		}
		if slices.ContainsFunc(f.others, func(key []byte) bool { return bytes.Contains(rest[:gap], key) }) {
			break // the value belongs to the next record
		}
		return end
	}
	return 0
}
