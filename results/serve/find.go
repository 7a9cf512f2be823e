package serve

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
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
	Runs                    []found
	Matrices, Nights, Hunts []report
	Failures                []*triage.Failure
	markers                 []triage.Source // of unfinished campaigns
}

// deepest is how far down the folder is searched.
const deepest = 6

// find looks through the folder.
func (s *Server) find() (contents, error) {
	var c contents
	err := fs.WalkDir(s.root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil // what cannot be read is not there
		}
		if d.IsDir() {
			if strings.Count(name, "/") >= deepest || name != "." && strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
			return nil
		}
		info, err := d.Info()
		if err != nil || !info.Mode().IsRegular() {
			return nil
		}
		f := found{Path: path.Dir(name), When: info.ModTime()}
		r := report{Source: triage.Source{Path: f.Path, When: f.When}}
		switch d.Name() {
		case "test.json":
			switch run, err := results.Peek(s.onDisk(f.Path)); {
			case err == nil:
				f.Test, f.When = run.Test, run.Test.Started
				f.judged(run.Verdicts)
			case s.runs.isFile(f.Path + "/" + rundir.HistoryFile): // its page says what is wrong
				f.Verdict = damaged
			default: // somebody else's file
				return nil
			}
			c.Runs = append(c.Runs, f)
		case "matrix.html":
			r.Path, r.Link = name, "/file/"+escape(name)
			c.Matrices = append(c.Matrices, r)
		case "summary.md":
			c.Nights = append(c.Nights, r)
		case "hunt.json":
			c.Hunts = append(c.Hunts, r)
		case string(campaign.NightlyMarker), string(campaign.HuntMarker), string(campaign.MatrixMarker):
			c.markers = append(c.markers, triage.Source{Path: name, When: f.When})
		}
		return nil
	})
	s.triage(&c)
	return c, err
}

// triage groups the failures, and sorts each list with the newest entry first.
func (s *Server) triage(c *contents) {
	slices.SortStableFunc(c.Runs, func(a, b found) int { return b.When.Compare(a.When) })
	var log triage.Log
	for i := range slices.Backward(c.Runs) {
		if f := &c.Runs[i]; f.verdicts != nil {
			from := triage.Source{Path: f.Path, Link: runLink(f.Path), When: f.When}
			f.onlyExpected = log.AddRun(from, &f.Test, f.verdicts)
		}
	}
	s.readNights(c.Nights, &log)
	s.readMatrices(c.Matrices)
	s.readHunts(c.Hunts, &log)
	for _, marker := range c.markers {
		s.markUnfinished(c, marker)
	}
	c.Failures = log.Failures()
	for _, list := range [][]report{c.Matrices, c.Nights, c.Hunts} {
		slices.SortStableFunc(list, func(a, b report) int { return b.When.Compare(a.When) })
	}
}
