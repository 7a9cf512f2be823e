package pictures

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// versions formats versions: timestamps relative to the run, vectors in full, and others with enough components to
// distinguish them.
type versions struct {
	wall     int64 // at the history's time 0
	byClock  bool  // all of them are times
	vectors  bool  // some are version vectors
	decimals int
	parts    int
}

// vector matches a version vector, such as "n0:7 n2:4".
var vector = regexp.MustCompile(`^n\d+:[\d.]+( n\d+:[\d.]+)*$`)

func versionsOf(wall int64, events []rundir.TraceEvent) versions {
	v := versions{wall: wall, parts: 1}
	var times []int64
	all := map[string]bool{}
	for _, e := range events {
		if at, ok := v.time(e.Version); ok {
			times = append(times, at)
		} else if e.Version != "" {
			all[e.Version] = true
			v.vectors = v.vectors || vector.MatchString(e.Version)
		}
	}
	v.byClock, v.decimals = len(all) == 0, story.DecimalsFor(times)
	for ; v.parts < 9; v.parts++ {
		short := map[string]bool{}
		for version := range all {
			short[v.text(version)] = true
		}
		if len(short) == len(all) {
			break
		}
	}
	return v
}

// time interprets a version as Unix nanoseconds, if it is within a few years of the run.
func (v versions) time(version string) (int64, bool) {
	first, _, _ := strings.Cut(version, ".")
	n, err := strconv.ParseInt(first, 10, 64)
	const years = 1e17
	return n - v.wall, err == nil && v.wall != 0 && n > v.wall-years && n < v.wall+years
}

// text is "@8.2", "@n0:7 n2:4" or "@1.617 s"; "" for no version.
func (v versions) text(version string) string {
	if version == "" {
		return ""
	}
	if at, ok := v.time(version); ok {
		return "@" + strings.Replace(story.Stamp(at, v.decimals), "-", "−", 1) + " s"
	}
	if vector.MatchString(version) {
		return "@" + version
	}
	parts := strings.Split(version, ".")
	return "@" + textfmt.Clip(strings.Join(parts[:min(len(parts), cmp.Or(v.parts, 1))], "."), 16)
}

// older reports whether a version is certainly older than another one: both begin with a
// number that grows.
func (v versions) older(version, than string) bool {
	first := func(s string) (int64, error) {
		s, _, _ = strings.Cut(s, ".")
		return strconv.ParseInt(s, 10, 64)
	}
	a, err := first(version)
	b, err2 := first(than)
	return err == nil && err2 == nil && a < b
}
