package story

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// SuspectRow is a ranked function. Name and Place omit the directories of Function and File.
type SuspectRow struct {
	rundir.Suspect
	Position, Name, Place, Estimate, Counts string
}

var sourceWords = map[rundir.SourceKind]string{
	rundir.SameFaults:  "with the same faults",
	rundir.OtherFaults: "with other random faults",
	rundir.NoFaults:    "without new faults",
	rundir.AfterWindow: "forked after the window",
}

// addRanking adds the functions whose score is significant.
func (x *Explained) addRanking(all *rundir.Ranking, most int) {
	r := *all
	r.Functions = slices.DeleteFunc(slices.Clone(r.Functions), func(s rundir.Suspect) bool { return !s.Significant })
	if x.Compared = compared(&r); len(r.Functions) == 0 {
		return
	}
	for i, s := range r.Functions[:min(len(r.Functions), most)] {
		row := SuspectRow{Suspect: s, Position: fmt.Sprint(s.Rank), Name: withoutPath(s.Function),
			Place:    fmt.Sprintf("%s:%d", path.Base(s.File), s.Line),
			Estimate: fmt.Sprintf("%.2f (%.2f to %.2f)", s.Score, s.Low, s.High),
			Counts:   meanCount(s.Failing) + " vs " + meanCount(s.Passing)}
		if s.Rank <= i || i+1 < len(r.Functions) && r.Functions[i+1].Rank == s.Rank {
			row.Position += "="
		}
		x.Suspects = append(x.Suspects, row)
	}
	x.Caveat = caveat(&r) + furtherTies(&r, len(x.Suspects))
}

// furtherTies counts the functions that are not shown and share the last rank that is.
func furtherTies(r *rundir.Ranking, shown int) string {
	last := r.Functions[shown-1].Rank
	tied := slices.DeleteFunc(slices.Clone(r.Functions[shown:]), func(s rundir.Suspect) bool { return s.Rank != last })
	if len(tied) == 0 {
		return ""
	}
	more := textfmt.Count(len(tied))
	if len(r.Functions) == rundir.MaxSuspects && r.Functions[rundir.MaxSuspects-1].Rank == last {
		more = "at least " + more
	}
	return fmt.Sprintf(" Rank %d has %s more.", last, more)
}

// compared describes the continuations from which the scores come.
func compared(r *rundir.Ranking) string {
	groups := fmt.Sprintf("%d failing and %d passing continuations", r.Failing, r.Passing)
	if r.Executed == 0 {
		return fmt.Sprintf("No function has a score, because %s are too few to compare.", groups)
	}
	var sources []string
	for _, s := range r.Sources {
		sources = append(sources, fmt.Sprintf("%d and %d %s", s.Failing, s.Passing, sourceWords[s.Kind]))
	}
	if len(r.Sources) == 1 {
		groups += " " + sourceWords[r.Sources[0].Kind]
	} else {
		groups += " (" + strings.Join(sources, ", ") + ")"
	}
	text := fmt.Sprintf("From %s to %s, %s ran %s.", instant(r.Since), instant(r.Until), groups, textfmt.Plural(r.Executed, "function"))
	if len(r.Functions) == 0 {
		text += " The failing ones ran none of them significantly more."
	}
	return text
}

// caveat says how to read the scores.
func caveat(r *rundir.Ranking) string {
	text := "A score of 1 means that only failing continuations ran the line, and 0 that both ran it equally often."
	for _, s := range r.Sources {
		if s.Kind == rundir.NoFaults && 2*s.Passing > r.Passing {
			text += " Most passing continuations lack the fault, so all code that reacts to it scores high."
		}
		if s.Kind == rundir.AfterWindow {
			text += " Continuations that forked after the window share its events, so the intervals are too narrow."
		}
	}
	return text
}

// withoutPath removes the import path from a function's name, except for its last element. A major
// version does not count as an element.
func withoutPath(function string) string {
	name, _, _ := strings.Cut(function, "[") // type arguments have paths too
	dir, rest := path.Split(name)
	if version, _, _ := strings.Cut(rest, "."); dir != "" && len(version) > 1 && strings.TrimRight(version, "0123456789") == "v" {
		return path.Base(dir) + function[len(dir)+len(version):]
	}
	return function[len(dir):]
}

func meanCount(n float64) string {
	if n < 10 {
		return fmt.Sprintf("%.2g", n)
	}
	return textfmt.Count(int(math.Round(n)))
}
