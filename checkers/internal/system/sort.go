package system

import "slices"

// sortLatencies sorts in ascending order. Latencies have few significant bytes, so a radix sort is
// several times faster than comparisons.
func sortLatencies(l []int64) {
	var used int64
	for _, x := range l {
		used |= x
	}
	if used < 0 || len(l) < 128 {
		slices.Sort(l)
		return
	}
	from, to := l, make([]int64, len(l))
	for shift := uint(0); used>>shift != 0; shift += 8 {
		var next [256]int
		for _, x := range from {
			next[byte(x>>shift)]++
		}
		sum := 0
		for digit, n := range next {
			next[digit], sum = sum, sum+n
		}
		for _, x := range from {
			to[next[byte(x>>shift)]] = x
			next[byte(x>>shift)]++
		}
		from, to = to, from
	}
	copy(l, from)
}
