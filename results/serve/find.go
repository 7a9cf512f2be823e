package serve

import (
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// damaged is shown as the verdict of what cannot be read.
const damaged = "damaged"

// found is a run in the index.
type found struct {
	Path    string // of its directory, below the folder
	When    time.Time
	Test    results.Test
	Verdict string   // "" if it was not judged
	Broken  []string // claims

	anomalies    []string // the names of its violations
	verdicts     *results.Verdicts
	onlyExpected bool // expected breaks are its only problem
}

// judged copies the fields that the index shows from the verdicts, which may be nil.
func (f *found) judged(v *results.Verdicts) {
	if v == nil {
		return
	}
	f.verdicts, f.Verdict = v, v.Verdict.String()
	switch {
	case f.Verdict == "broken" || v.Error == "":
	case v.Interrupted():
		f.Verdict = results.Interrupted
	default:
		f.Verdict = "failed"
	}
	for _, r := range v.Results {
		if r.Verdict.String() == "broken" {
			f.Broken = append(f.Broken, string(r.Claim))
			f.anomalies = append(f.anomalies, r.Code.Name())
		}
	}
}

func (f *found) claims() string { return strings.Join(f.Broken, ", ") }

type contents struct {
	Runs                    []*found
	Matrices, Nights, Hunts []report
	Failures                []*triage.Failure
	markers                 []triage.Source // of unfinished campaigns
	reusable                bool            // false if a report had an error, which may be temporary
}

// catalog caches the contents of the folder between requests.
type catalog struct {
	mu       sync.Mutex
	top      directory
	contents contents
}

// current returns the contents of the folder, and calls complete on them if they have changed.
// The caller may modify the lists of reports, but nothing else.
func (k *catalog) current(folder fs.FS, complete func(*contents)) contents {
	k.mu.Lock()
	defer k.mu.Unlock()
	changed := k.top.refresh(folder, time.Now())
	if changed || !k.contents.reusable {
		k.contents = contents{}
		k.top.collect(&k.contents)
		complete(&k.contents)
	}
	c := k.contents
	c.Matrices, c.Nights, c.Hunts = slices.Clone(c.Matrices), slices.Clone(c.Nights), slices.Clone(c.Hunts)
	return c
}

// find returns the contents of the folder, with the newest entry of each list first.
func (s *Server) find() contents {
	c := s.catalog.current(s.root.FS(), s.triage)
	for _, marker := range c.markers { // No file changes when a campaign is killed.
		s.markUnfinished(&c, marker)
	}
	for _, list := range [][]report{c.Matrices, c.Nights, c.Hunts} {
		slices.SortStableFunc(list, func(a, b report) int { return b.When.Compare(a.When) })
	}
	return c
}

// triage sorts the runs, reads the reports and groups the failures.
func (s *Server) triage(c *contents) {
	slices.SortStableFunc(c.Runs, func(a, b *found) int { return b.When.Compare(a.When) })
	var log triage.Log
	for _, f := range slices.Backward(c.Runs) {
		if f.verdicts != nil {
			from := triage.Source{Path: f.Path, Link: runLink(f.Path), When: f.When}
			f.onlyExpected = log.AddRun(from, &f.Test, f.verdicts)
		}
	}
	s.readNights(c.Nights, &log)
	s.readMatrices(c.Matrices)
	s.readHunts(c.Hunts, &log)
	c.Failures = log.Failures()
	reports := slices.Concat(c.Matrices, c.Nights, c.Hunts)
	c.reusable = !slices.ContainsFunc(reports, func(r report) bool { return r.Verdict == damaged })
}
