// Command language uses what decides the shape of compiled functions: goroutines that are
// switched in the middle of loops, stacks that move, panics, large frames, memory that grows.
package main

import (
	"fmt"
	"iter"
	"math"
	"reflect"
	"runtime"
	"slices"
	"sync"
)

func main() {
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			fmt.Println(nested(5+i), irreducible(40+i), deep(3000), large(i), recovered(i), inLoop(i))
		})
	}
	all.Wait()
	fmt.Println(compare[int64](math.MinInt64, -1, 0, 1), compare[uint64](0, 1, math.MaxUint64), compare(math.NaN(), -1, 1))
	fmt.Println(pulled(), reflected(), atTheEnd())
	fmt.Println("PASS")
}

func nested(n int) (sum int) {
outer:
	for i := range n {
		for j := range n {
			runtime.Gosched()
			for k := range n {
				switch (i + j*k) % 11 {
				case 7:
					continue outer
				case 3:
					runtime.Gosched()
				}
				sum = 31*sum + k
			}
		}
		runtime.GC()
	}
	return sum
}

func irreducible(n int) (sum int) {
	if n%2 == 0 {
		goto second
	}
first:
	sum += n
	runtime.Gosched()
second:
	if sum, n = 3*sum+1, n-1; n%5 == 1 {
		goto second
	} else if n > 0 {
		goto first
	}
	return sum
}

func deep(n int) int {
	if n == 0 {
		runtime.GC()
		return 0
	}
	return n + deep(n-1)
}

func large(n int) int {
	var frame [12000]int
	for i := range frame {
		frame[i] = i * n
	}
	runtime.Gosched()
	return frame[n] + frame[len(frame)-1]
}

func recovered(n int) (what any) {
	defer func() {
		_, _, line, _ := runtime.Caller(4)
		what = fmt.Sprint(recover(), line)
	}()
	pointers := []*int{&n, nil, nil}
	if n == 2 {
		return *pointers[n]
	}
	return 1 / *pointers[n]
}

func inLoop(n int) (sum int) {
	for i := 0; ; i++ {
		defer func() { sum += len(fmt.Sprint(recover())) }()
		if i > n {
			panic(i)
		}
	}
}

func compare[T int64 | uint64 | float64](values ...T) (all []bool) {
	for _, a := range values {
		for _, b := range values {
			all = append(all, a == b, a != b, !(a < b), !(a <= b), !(a > b), !(a >= b))
		}
	}
	return all
}

func pulled() int {
	next, stop := iter.Pull(slices.Values([]int{3, 4, 5}))
	defer stop()
	a, _ := next()
	b, _ := next()
	return a * b
}

func reflected() any {
	f := reflect.MakeFunc(reflect.TypeOf(deep), reflect.ValueOf(deep).Call)
	return f.Interface().(func(int) int)(100)
}

// atTheEnd writes to the last bytes of memory.
func atTheEnd() int {
	var kept [][]byte
	for range 2000 {
		b := make([]byte, 8192)
		b[len(b)-1] = 1
		kept = append(kept, b)
	}
	return len(kept)
}
