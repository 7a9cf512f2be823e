// Package random provides the simulated worlds with independent random streams derived from the
// run's seed, one per purpose. An extra fault or message therefore does not shift other draws.
package random

import "math/rand/v2"

// Stream derives a generator from the run's seed, a purpose that the world defines, and two more numbers, such as a
// node's index.
func Stream[P ~uint64](seed uint64, purpose P, a, b uint64) rand.PCG {
	h := mix(mix(mix(mix(seed)^uint64(purpose))^a) ^ b)
	return *rand.NewPCG(h, mix(h))
}

// mix is the finalizer of splitmix64 (Steele, Lea, Flood, OOPSLA 2014): every
// bit of the argument reaches every bit of the result.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Chance returns true with probability p.
func Chance(r *rand.PCG, p float64) bool {
	return float64(r.Uint64()>>11)*0x1p-53 < p
}

// UpTo draws a number from 0 to n, both included.
func UpTo(r *rand.PCG, n int) int {
	// The modulo bias is below n/2^64, which is negligible.
	return int(r.Uint64() % (uint64(n) + 1))
}
