package models

// GCD returns the greatest common divisor of two changes of a counter. That of 0 and x is the magnitude of x.
func GCD[N ~int64](a, b N) N {
	for b != 0 {
		a, b = b, a%b
	}
	return max(a, -a)
}
