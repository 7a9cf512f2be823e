// Command counted runs its functions a known number of times. A comment "count N" gives the
// executions of its line.
package main

import "runtime"

var (
	sum   int
	added [8]int
	kept  [][]byte
)

func main() {
	for range 5 {
		descend(1000)
	}
	values := make(chan int)
	go receive(values)
	for i := range 30 {
		values <- i
		if i%3 == 0 {
			add(i)
		}
	}
	runtime.Gosched()
	for range 4 {
		survive()
	}
	for range 6 { // The memory grows, by little and by much.
		grow(len(kept) << 20)
		runtime.GC()
	}
	if sum < 0 {
		never()
	}
}

// descend outgrows its stack several times.
//
//go:noinline
func descend(depth int) {
	if depth == 0 {
		mark() // count 5
		return
	}
	descend(depth - 1) // count 5000
	sum++
}

// receive is suspended and resumed.
func receive(values chan int) {
	for {
		twice(<-values)
	}
}

// add and twice are inlined.
func add(n int) { added[n&7]++ }

func twice(n int) {
	add(n)
	add(n + 1)
}

//go:noinline
func survive() {
	defer func() { _ = recover() }()
	if sum >= 0 {
		panic("on purpose") // count 4
	}
	mark() // count 0
}

//go:noinline
func grow(size int) { kept = append(kept, make([]byte, size+1000)) }

//go:noinline
func mark() { sum &= 0xff }

func never() { sum = len(kept) }
