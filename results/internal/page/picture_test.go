package page

import (
	"bytes"
	"encoding/xml"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestPictureIsXMLWhateverTheStoreSends(t *testing.T) {
	run := sample.Run(sample.Broken)
	ops := violation.Ops(run.History, story.BrokenResults(run)[0])
	held := rundir.TraceEvent{At: run.History.Ops[ops[0]].Call, Kind: "held", Peer: -1, Ops: ops, Label: "a\x01\xff\uFFFFz"}
	run.Trace = &rundir.Trace{Ops: ops, Events: []rundir.TraceEvent{held}}

	var svg bytes.Buffer
	require.NoError(t, Picture(&svg, run))
	require.NoError(t, xml.Unmarshal(svg.Bytes(), new(struct{})))
	require.Contains(t, svg.String(), "a\uFFFD\uFFFD\uFFFDz")
}
