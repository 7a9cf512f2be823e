package page

import (
	"io"

	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/rundir"
)

// Explore draws the operations of a window, as a part of an HTML page: each as a
// bar where they are few, and how many there were and how they ended where they
// are many. It takes time in proportion to the operations of the run, and what it
// writes is bounded whatever their number.
func Explore(w io.Writer, run *rundir.Run, v pictures.Window) error {
	h := run.History
	if h == nil || len(h.Ops) == 0 {
		_, err := io.WriteString(w, "<p>No operation was recorded.</p>")
		return err
	}
	return pageTemplate().ExecuteTemplate(w, "excerpt", pictures.DrawWindow(run, v))
}
