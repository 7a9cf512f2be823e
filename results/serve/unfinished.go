package serve

import (
	"path"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// The states of a campaign that has not written its final report. They are shown in place of its verdict.
const running, aborted = "running", "aborted"

// markUnfinished shows the state of the campaign that left a marker, even if it has no report yet.
func (s *Server) markUnfinished(c *contents, marker triage.Source) {
	dir, kind := path.Dir(marker.Path), campaign.Marker(path.Base(marker.Path))
	list, name := &c.Nights, dir
	switch kind {
	case campaign.HuntMarker:
		list = &c.Hunts
	case campaign.MatrixMarker:
		list, name = &c.Matrices, path.Join(dir, matrixFile)
	}
	absent := report{Source: triage.Source{Path: dir, When: marker.When}, About: "It has no report."}
	r := xslices.FindOrAppend(list, absent, func(r report) bool { return r.Path == name })
	r.Verdict = aborted
	if kind.Running(s.onDisk(dir)) {
		r.Verdict = running
	}
}
