package textfmt

import (
	"fmt"
	"strings"
)

// Unknown returns the error for an unknown name of a kind such as "setting". It lists the known names, and suggests a
// similar one if there is one.
func Unknown(kind, name string, known []string) error {
	list := strings.Join(known, ", ")
	if meant := Nearest(name, known); meant != "" {
		return fmt.Errorf("unknown %s %q: did you mean %s? Available: %s", kind, name, meant, list)
	}
	return fmt.Errorf("unknown %s %q; available: %s", kind, name, list)
}

// Names parses a comma-separated list. The list may be empty, but its names may not.
func Names(list string) ([]string, error) {
	if strings.TrimSpace(list) == "" {
		return nil, nil
	}
	names := strings.Split(list, ",")
	for i := range names {
		if names[i] = strings.TrimSpace(names[i]); names[i] == "" {
			return nil, fmt.Errorf("the list %q has an empty name: remove the extra comma", list)
		}
	}
	return names, nil
}

// Nearest returns the closest known name within a small edit distance, or else the first that contains name, or else
// "".
func Nearest(name string, known []string) string {
	name = strings.ToLower(name)
	best, least := "", max(1, len(name)/3)+1
	for _, k := range known {
		if d := Distance(name, strings.ToLower(k)); d < least {
			best, least = k, d
		}
	}
	for _, k := range known {
		if best == "" && len(name) > 1 && strings.Contains(strings.ToLower(k), name) {
			best = k
		}
	}
	return best
}

// Distance returns the restricted Damerau-Levenshtein distance: the number of insertions, deletions, substitutions and
// transpositions, with no position edited twice.
func Distance(a, b string) int {
	var before []int
	last := make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := range len(a) {
		row := make([]int, len(b)+1)
		row[0] = i + 1
		for j := range len(b) {
			wrong := 1
			if a[i] == b[j] {
				wrong = 0
			}
			row[j+1] = min(last[j]+wrong, last[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
		before, last = last, row
	}
	return last[len(b)]
}
