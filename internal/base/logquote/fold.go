package logquote

import (
	"fmt"
	"regexp"
	"strings"
)

// fewestRepeats is high enough to leave the similar frames of a stack alone.
const fewestRepeats = 5

var digits = regexp.MustCompile(`\d+`)

// Fold keeps only the last of many lines that differ in nothing but their numbers, and adds their count to it.
func Fold(log string) string {
	shapeOf := func(line string) string { return digits.ReplaceAllString(strings.TrimSpace(line), "0") }
	total := map[string]int{}
	for line := range strings.Lines(log) {
		total[shapeOf(line)]++
	}

	var folded strings.Builder
	seen := map[string]int{}
	for line := range strings.Lines(log) {
		shape := shapeOf(line)
		seen[shape]++
		if total[shape] < fewestRepeats || shape == "" {
			folded.WriteString(line)
		} else if seen[shape] == total[shape] {
			fmt.Fprintf(&folded, "%s (the last of %d such lines)\n", strings.TrimRight(line, "\r\n"), total[shape])
		}
	}
	return folded.String()
}
