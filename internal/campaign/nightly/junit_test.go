package nightly

import (
	"bytes"
	"encoding/xml"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

func TestJUnitReportsTheGravestProblem(t *testing.T) {
	n := newNight(config(t))
	st := n.summary.stage("sim")
	st.Took = 10 * time.Second
	add := func(seed uint64, v checkers.Verdict, runErr error) experiment.Spec {
		s := abd("kill")
		s.Seed = seed
		r := n.classify(t.Context(), planner.Run{Spec: s}, outcome(v, checkers.Linearizable), runErr)
		count(n, &r)
		return s
	}
	add(1, checkers.Unknown, nil)
	add(2, checkers.Held, errors.New("no space"))
	require.Equal(t, "seed 2: no space", st.Cells[0].Why)
	broken := add(3, checkers.Broken, nil)
	add(4, checkers.Broken, nil)
	st.Cells = append(st.Cells, &Cell{Name: "measured", Runs: 1, Promises: 1, Took: 1250 * time.Millisecond})

	var b bytes.Buffer
	require.NoError(t, (&Summary{Stages: []*Stage{st}}).JUnit(&b))
	var got struct {
		Cases []struct {
			Time    string `xml:"time,attr"`
			Failure struct {
				Message string `xml:"message,attr"`
				Type    string `xml:"type,attr"`
				Text    string `xml:",chardata"`
			} `xml:"failure"`
		} `xml:"testsuite>testcase"`
	}
	require.NoError(t, xml.Unmarshal(b.Bytes(), &got))
	failure := got.Cases[0].Failure
	require.Equal(t, "broken", failure.Type)
	require.Equal(t, "seed 3: linearizable broken: because", failure.Message)
	require.Contains(t, failure.Text, failure.Message)
	require.Contains(t, failure.Text, results.JoinCommand(broken.Command()))
	require.Equal(t, "8.000", got.Cases[0].Time, "four of the stage's five runs")
	require.Equal(t, "1.250", got.Cases[1].Time)
}
