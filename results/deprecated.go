package results

//lint:file-ignore SA1019 Deprecated names are defined in terms of each other.

import (
	"io"

	"github.com/assay-chaos/assay/results/internal/page"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/table"
	"github.com/assay-chaos/assay/results/rundir"
)

// Cut is the set of links that one fault cuts.
//
// Deprecated: Use the field Partition of the faults in the history.
type Cut = rundir.Cut

// NumberedFile is the file of one node or key.
//
// Deprecated: Use [rundir.NumberedFile].
type NumberedFile = rundir.NumberedFile

// Explorer is the data of the page that [ExplorePage] writes.
//
// Deprecated: Use [ExplorePage].
type Explorer = page.Explorer

// Expected is what theory predicts for a [Cell].
//
// Deprecated: Use [Holds] and [Breaks] without naming the type.
type Expected = table.Expected

// State compares a [Cell] with its prediction.
//
// Deprecated: Use constants such as [Surprise] without naming the type.
type State = table.State

// NoOpinion means that theory predicts nothing.
//
// Deprecated: Use the zero value.
const NoOpinion = table.NoOpinion

// Further values of [State].
//
// Deprecated: Use the cell's field Failed and its method Observed.
const (
	RunFailed = table.RunFailed
	Undecided = table.Undecided
	Noted     = table.Noted
)

// Page writes the HTML page of a run.
//
// Deprecated: Open the page in the run directory, or use assay serve.
func Page(w io.Writer, run *Run) error { return page.Page(w, run) }

// WholeRun returns the window that shows all of a run.
//
// Deprecated: Use [ParseWindow] with an empty query.
func WholeRun() Window { return pictures.WholeRun() }
