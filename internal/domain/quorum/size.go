package quorum

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Majority and All stand for an R or a W until N is known; see [Of].
const (
	Majority = math.MinInt32 + iota
	All
)

// names are the words that can replace a number.
var names = map[string]int{"one": 1, "quorum": Majority, "all": All}

// ErrSize is the error of [ParseSize].
var ErrSize = errors.New("use a whole number, one, quorum or all")

// ParseSize parses an R or a W. The caller checks the range of a number.
func ParseSize(text string) (int, error) {
	if size, ok := names[strings.ToLower(text)]; ok {
		return size, nil
	}
	size, err := strconv.Atoi(text)
	if err != nil || Relative(size) {
		return 0, ErrSize
	}
	return size, nil
}

// SizeText is the inverse of [ParseSize].
func SizeText(size int) string {
	switch size {
	case Majority:
		return "quorum"
	case All:
		return "all"
	}
	return strconv.Itoa(size)
}

// Relative reports whether a size depends on N.
func Relative(size int) bool { return size == Majority || size == All }

// Of returns the number that a size stands for among n replicas.
func Of(size, n int) int {
	switch size {
	case Majority:
		return n/2 + 1
	case All:
		return n
	}
	return size
}

// Resolved returns the sizes with numbers for R and W.
func (q Sizes) Resolved() Sizes { return Sizes{q.N, Of(q.R, q.N), Of(q.W, q.N)} }

// Defaults are the sizes that a setting declares. R and W may be [Relative], and N is [All] if every node holds every
// key.
type Defaults Sizes

// ParseDefaults parses a text such as "3/2/2" or "all/one/quorum".
func ParseDefaults(text string) (Defaults, error) {
	q, ok := parse(text)
	switch {
	case !ok:
		return Defaults{}, notSizes(text)
	case q.N != All:
		return Defaults(q), q.Resolved().Check(MaxN)
	case min(Of(q.R, 1), Of(q.W, 1)) < 1:
		return Defaults{}, fmt.Errorf("%s has an R or a W below 1", text)
	}
	return Defaults(q), nil
}

// For returns the default sizes with n replicas. R and W are at most n.
func (d Defaults) For(n int) Sizes { return Sizes{n, min(Of(d.R, n), n), min(Of(d.W, n), n)} }
