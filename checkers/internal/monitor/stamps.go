package monitor

import "sort"

// stamp is a time, and the number of what happens then.
type stamp struct {
	at int64
	of int32
}

// stampsUpTo returns how many of some sorted stamps are at t or earlier.
func stampsUpTo(s []stamp, t int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].at > t })
}

// sortStamps sorts by time, stably, in O(n log n). It is a merge sort that moves only where
// the halves overlap, so it is close to linear on the times of a history, which are nearly
// in order.
func sortStamps(s []stamp) { mergeSort(s, new([]stamp)) }

func mergeSort(s []stamp, buffer *[]stamp) {
	if len(s) <= 24 {
		for i, x := range s {
			for ; i > 0 && s[i-1].at > x.at; i-- {
				s[i] = s[i-1]
			}
			s[i] = x
		}
		return
	}
	right := len(s) / 2
	mergeSort(s[:right], buffer)
	mergeSort(s[right:], buffer)
	to := stampsUpTo(s[:right], s[right].at)
	*buffer = append((*buffer)[:0], s[to:right]...)
	for _, x := range *buffer {
		for ; right < len(s) && s[right].at < x.at; right++ {
			s[to] = s[right]
			to++
		}
		s[to] = x
		to++
	}
}
