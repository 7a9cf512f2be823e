package planted

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	plant = flag.Bool("bugs", false, "plant the bugs; without it they are only seen to fit")
	day   = flag.Int("day", -1, "plant only the share of the day with this `number`; 30 consecutive days cover all bugs")
	// A count, so that no verdict depends on the machine. They take about three minutes of one processor.
	seeds  = flag.Int("seeds", 3000, "how many `runs` a hunt has to find a bug")
	shrink = flag.Duration("shrink", 0, "shrink what a hunt finds for so long")
	write  = flag.String("write", "", "write the table to this Markdown `file`, relative to the module's root")
)

// cycle is the number of days among which -day divides the bugs.
const cycle = 30

// root is the module's directory.
var root, _ = filepath.Abs("../../../..")

// A bug is a mistake that somebody could make, and what has to catch it.
type bug struct {
	name  string // what is wrong, in a few words
	by    catcher
	edits []edit
}

// An area is the bugs of one part of the store or of assay.
type area struct {
	name string
	bugs []bug
}

// A catcher fails the test unless it catches a bug in the way that it names, and is silent
// without the bug. The overlay is a file for go build -overlay.
type catcher interface {
	catch(t *testing.T, overlay string) finding
	// String names the claim or the guard, in Markdown.
	String() string
}

// finding is what it took to catch a bug. A guard has only cpu.
type finding struct {
	cpu   time.Duration // without the build
	seeds int
	small *story // nil: it was not shrunk
}

// story is the size of a shrunk run.
type story struct{ told, ops, faults int }

func TestPlanted(t *testing.T) {
	unchanged.dir = t.TempDir()
	var rows []*row
	t.Cleanup(func() { report(t, rows) })
	for number, r := range catalogue() {
		t.Run(r.part+"/"+r.area+"/"+r.name, func(t *testing.T) {
			overlay := overlay(t, r.edits)
			if g, ok := r.by.(guard); ok {
				g.requireExists(t)
			}
			if !*plant || *day >= 0 && number%cycle != *day%cycle {
				return
			}
			rows = append(rows, r)
			t.Parallel()
			found := r.by.catch(t, overlay)
			r.found = &found
		})
	}
}

// catalogue returns all bugs.
func catalogue() (all []*row) {
	add := func(part string, areas []area) {
		for _, a := range areas {
			for _, b := range a.bugs {
				all = append(all, &row{part: part, area: a.name, bug: b})
			}
		}
	}
	add("store", inStore)
	add("assay", inAssay)
	return all
}

// Bugs are told apart by their names.
func TestNames(t *testing.T) {
	var names []string
	for _, r := range catalogue() {
		require.NotContains(t, names, r.name)
		names = append(names, r.name)
	}
}

func report(t *testing.T, rows []*row) {
	if rows == nil {
		return
	}
	text := table(rows)
	t.Log("\n" + text)
	if *write != "" {
		require.NoError(t, os.WriteFile(filepath.Join(root, *write), []byte(text), 0o644))
	}
}
