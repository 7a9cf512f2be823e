// Command calls prints what the Go runtime knows about the return addresses of a stack.
package main

import (
	"runtime"
	"unsafe"
)

type box[T any] struct{ value T }

//go:noinline
func (b *box[T]) call(f func()) { f() }

func inner() { report() }

func outer() { inner() }

//go:noinline
func report() {
	pcs := make([]uintptr, 32)
	pcs = pcs[:runtime.Callers(1, pcs)]
	for frames := runtime.CallersFrames(pcs); ; {
		f, more := frames.Next()
		println(uint64(f.PC), f.Func == nil, f.Function, f.File, f.Line)
		if !more {
			break
		}
	}
}

// descend prints the distance between the frames of two of its calls.
//
//go:noinline
func descend(above uintptr) {
	var local [100]byte
	here := uintptr(unsafe.Pointer(&local))
	if above == 0 {
		descend(here)
		return
	}
	pc, _, _, _ := runtime.Caller(0)
	println(uint64(pc), above-here)
}

func main() {
	new(box[int]).call(func() { outer() })
	descend(0)
}
