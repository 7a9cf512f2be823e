package subject

// Rate is how many of the measured matrix runs broke a claim that is not promised.
type Rate struct{ Broken, Runs int }

// luck is the permitted probability of a false alarm per cell. A matrix has about 200 cells whose claim most
// runs break, so fewer than one matrix in a million raises a false alarm.
const luck = 1e-9

// Enough returns after how many runs without a violation chance is no explanation, or 0 if that
// would take more than 200 runs.
//
// It uses Fisher's one-sided exact test: if k of m measured runs broke the claim, and n new runs
// are like them, none of the new ones breaks it with probability C(m, k) / C(m+n, k).
func (r Rate) Enough() int {
	const most = 200
	chance := 1.0
	for n := 1; n <= most; n++ {
		all := float64(r.Runs + n)
		if chance *= (all - float64(r.Broken)) / all; chance <= luck {
			return n
		}
	}
	return 0
}

// Vague reports whether too few runs were measured to know if the cell is a canary. A cell that
// fewer than a fifth of the runs break is never one.
func (r Rate) Vague() bool {
	const least = 20
	return r.Runs < least || r.Enough() == 0 && 5*r.Broken >= r.Runs
}
