package serve

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// deepest is how far down the folder is searched.
const deepest = 6

// The files by which reports are found.
const matrixFile, nightlyFile, huntFile = "matrix.html", "summary.md", "hunt.json"

var reportFiles = []string{
	matrixFile, nightlyFile, huntFile,
	string(campaign.MatrixMarker), string(campaign.NightlyMarker), string(campaign.HuntMarker),
}

// A directory caches what the index needs from a part of the folder.
type directory struct {
	rel      string // below the folder, with slashes
	listing  stamp
	children []*directory // ordered by name
	inputs   []input
	run      *found // nil if it is not a run directory

	hasHistory  bool
	linkedCases bool // its regression cases are behind a symbolic link, so their changes are not detected
}

// An input is a file on which the index may depend.
type input struct {
	stamp
	name    string
	regular bool // false for a symbolic link
}

func (in *input) readable() bool { return in.regular && in.info != nil }

// refresh updates the directory and those below it, and reports whether anything may have changed.
func (d *directory) refresh(folder fs.FS, now time.Time) (changed bool) {
	if d.listing.update(now) {
		d.list(folder)
		changed = true
	}
	for i := range d.inputs {
		if d.inputs[i].update(now) {
			changed = true
		}
	}
	if changed {
		d.run = nil
	}
	if d.run == nil || d.run.Verdict == damaged { // An error may be temporary.
		d.run = d.readRun()
		if d.run != nil && d.run.Verdict != damaged {
			changed = true
		}
	}
	for _, child := range d.children {
		if child.refresh(folder, now) {
			changed = true
		}
	}
	return changed || d.linkedCases
}

// list reads the entries of the directory. It keeps the cache of each subdirectory that still exists.
func (d *directory) list(folder fs.FS) {
	entries, err := fs.ReadDir(folder, d.rel)
	if err != nil { // The index omits what cannot be read, and the next request tries again.
		d.listing.settled = false
	}
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == name && !e.IsDir() })
	}
	d.hasHistory, d.linkedCases = has(rundir.HistoryFile), has(campaign.CasesDir)
	onlyRun := has(rundir.TestFile) && !slices.ContainsFunc(reportFiles, has)

	var children []*directory
	d.inputs = nil
	for _, e := range entries {
		name := e.Name()
		switch {
		case e.IsDir():
			rel := path.Join(d.rel, name)
			if strings.Count(rel, "/") < deepest && !strings.HasPrefix(name, ".") {
				children = append(children, d.child(rel))
			}
		case isInput(name, onlyRun):
			d.inputs = append(d.inputs, input{d.newStamp(name), name, e.Type().IsRegular()})
		}
	}
	d.children = children
}

func isInput(name string, onlyRun bool) bool {
	if onlyRun {
		return name == rundir.TestFile || name == rundir.VerdictsFile
	}
	return path.Ext(name) == ".json" || slices.Contains(reportFiles, name)
}

func (d *directory) newStamp(name string) stamp {
	return stamp{file: filepath.Join(d.listing.file, name)}
}

// child returns a cached subdirectory, or a new one.
func (d *directory) child(rel string) *directory {
	at, ok := slices.BinarySearchFunc(d.children, rel, func(c *directory, rel string) int {
		return strings.Compare(c.rel, rel)
	})
	if ok {
		return d.children[at]
	}
	return &directory{rel: rel, listing: d.newStamp(path.Base(rel))}
}

// readRun returns nil if the directory is not a run directory.
func (d *directory) readRun() *found {
	at := slices.IndexFunc(d.inputs, func(in input) bool { return in.name == rundir.TestFile && in.readable() })
	if at < 0 {
		return nil
	}
	run, err := results.Peek(d.listing.file)
	switch {
	case err == nil:
		f := &found{Path: d.rel, When: run.Test.Started, Test: run.Test}
		f.judged(run.Verdicts)
		return f
	case d.hasHistory: // Its page shows the error.
		return &found{Path: d.rel, When: d.inputs[at].info.ModTime(), Verdict: damaged}
	}
	return nil // another program's file
}

// collect adds the runs and reports in and below the directory to c.
func (d *directory) collect(c *contents) {
	if d.run != nil {
		run := *d.run // Triage modifies the run while earlier requests may still read it.
		c.Runs = append(c.Runs, &run)
	}
	for _, in := range d.inputs {
		if !in.readable() || !slices.Contains(reportFiles, in.name) {
			continue
		}
		file := path.Join(d.rel, in.name)
		r := report{Source: triage.Source{Path: d.rel, When: in.info.ModTime()}}
		switch in.name {
		case matrixFile:
			if strings.HasPrefix(d.rel, "internal/") { // In assay's checkout, the folder results also has templates.
				continue
			}
			r.Path, r.Link = file, "/file/"+escape(file)
			c.Matrices = append(c.Matrices, r)
		case nightlyFile:
			c.Nights = append(c.Nights, r)
		case huntFile:
			c.Hunts = append(c.Hunts, r)
		default:
			c.markers = append(c.markers, triage.Source{Path: file, When: r.When})
		}
	}
	for _, child := range d.children {
		child.collect(c)
	}
}
