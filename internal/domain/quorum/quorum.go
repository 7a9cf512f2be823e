// Package quorum reads and writes the sizes N, R and W of a quorum store.
package quorum

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Sizes are the number of replicas of a key, and how many of them a read and a write wait for.
// N is 0 for a store that has no such numbers.
type Sizes struct {
	N int `json:"n,omitempty"`
	R int `json:"r,omitempty"`
	W int `json:"w,omitempty"`
}

// String returns "N/R/W", or "" if N is 0.
func (q Sizes) String() string {
	if q.N == 0 {
		return ""
	}
	return fmt.Sprintf("%d/%d/%d", q.N, q.R, q.W)
}

// Label returns the name of a setting with its sizes, such as "abd 3/2/2".
func (q Sizes) Label(setting string) string {
	if q.N == 0 {
		return setting
	}
	return setting + " " + q.String()
}

// FileName is [Sizes.Label] for a file or directory, such as "abd-3-2-2".
func (q Sizes) FileName(setting string) string {
	if q.N == 0 {
		return setting
	}
	return fmt.Sprintf("%s-%d-%d-%d", setting, q.N, q.R, q.W)
}

// Overlap reports whether R + W > N, so that every read quorum intersects every write quorum.
func (q Sizes) Overlap() bool { return q.R+q.W > q.N }

// ParseList parses a list such as "3/1/1,5/2/4", and checks it with [CheckList].
func ParseList(text string, maxN int) ([]Sizes, error) {
	var list []Sizes
	for entry := range strings.SplitSeq(text, ",") {
		q, ok := parse(strings.TrimSpace(entry))
		if !ok {
			return nil, fmt.Errorf("%q is not N/R/W: write three whole numbers per entry, as in 3/1/1,5/2/4", entry)
		}
		list = append(list, q)
	}
	if err := CheckList(list, maxN); err != nil {
		return nil, err
	}
	return list, nil
}

func parse(entry string) (Sizes, bool) {
	parts := strings.Split(entry, "/")
	if len(parts) != 3 {
		return Sizes{}, false
	}
	n, errN := strconv.Atoi(parts[0])
	r, errR := strconv.Atoi(parts[1])
	w, errW := strconv.Atoi(parts[2])
	return Sizes{n, r, w}, errN == nil && errR == nil && errW == nil
}

// CheckList returns an error unless the entries are distinct, and 1 ≤ R, W ≤ N ≤ maxN in each.
func CheckList(list []Sizes, maxN int) error {
	for i, q := range list {
		switch {
		case q.N < 1 || q.N > maxN:
			return fmt.Errorf("%d/%d/%d has N = %d: use 1 to %d replicas", q.N, q.R, q.W, q.N, maxN)
		case q.R < 1 || q.R > q.N:
			return fmt.Errorf("%s has R = %d: use 1 to %d; the order is N/R/W", q, q.R, q.N)
		case q.W < 1 || q.W > q.N:
			return fmt.Errorf("%s has W = %d: use 1 to %d; the order is N/R/W", q, q.W, q.N)
		case slices.Contains(list[:i], q):
			return fmt.Errorf("%s is listed twice: list it once", q)
		}
	}
	return nil
}
