package subject

// Rate is how many of the measured runs broke a claim that theory expects to be
// broken. The runs were those of a claims matrix, see matrix.Base.
type Rate struct{ Broken, Runs int }

// luck is the chance of a false alarm that is left to a cell. A matrix has some two
// hundred cells whose claim most runs break, so that fewer than one in a million
// matrices accuses a test that is sound.
const luck = 1e-9

// Enough is after how many runs, none of which broke the claim, that is no chance any
// more: something that used to break it no longer does. 0: no number is, that anybody
// would wait for.
//
// Were the new runs like the measured ones, then all of them together had Broken bad
// ones, each as likely to be any of them as any other. That none is among the new ones
// has the chance C(m, k) / C(m+n, k), with k of m measured and n new ones (R. A.
// Fisher's exact test, one-sided).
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

// Vague reports whether too few runs were measured to know if the cell is a sentinel. One that
// fewer than a fifth of the runs break is none: nobody would wait for it.
func (r Rate) Vague() bool {
	const least = 20
	return r.Runs < least || r.Enough() == 0 && 5*r.Broken >= r.Runs
}
