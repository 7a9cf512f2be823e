package planner

// MostAttempts bounds the runs that are added for one purpose, because it may be impossible to achieve.
const MostAttempts = 4

// Attempts counts the runs that a campaign has added for lack of evidence, by purpose.
type Attempts[K comparable] map[K]int

// Take counts a further run, unless its purpose has had all of its attempts.
func (a Attempts[K]) Take(purpose K) bool {
	if a[purpose] == MostAttempts {
		return false
	}
	a[purpose]++
	return true
}
