package wasm

import (
	"encoding/binary"
	"errors"
)

// reader reads a part of a module.
type reader struct {
	b   []byte
	err error
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
	r.b = nil
}

var errCut = errors.New("the WebAssembly module is truncated")

// take returns the next n bytes. If there are fewer they are zero.
func (r *reader) take(n int) []byte {
	if n < 0 || n > len(r.b) {
		r.fail(errCut)
		return make([]byte, max(n, 0)&0xff)
	}
	b := r.b[:n:n]
	r.b = r.b[n:]
	return b
}

// int reads a number with a sign.
func (r *reader) int() (v int64) {
	for shift := 0; ; shift += 7 {
		b := r.take(1)[0]
		v |= int64(b&0x7f) << shift
		if b&0x80 == 0 {
			if b&0x40 != 0 && shift < 57 {
				v |= -1 << (shift + 7)
			}
			return v
		}
	}
}

// appendInt is the other direction of int.
func appendInt(b []byte, v int64) []byte {
	for v > 63 || v < -64 {
		b = append(b, byte(v)|0x80)
		v >>= 7
	}
	return append(b, byte(v)&0x7f)
}

// uint reads a number.
func (r *reader) uint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.fail(errCut)
		return 0
	}
	r.b = r.b[n:]
	return v
}
