package assemble

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

func TestLeader(t *testing.T) {
	nodes := driver.Cluster{{Name: "a", Serves: true}, {Name: "b", Serves: true}, {Name: "c", Role: "monitor"}}
	a, run := &assembler{samples: nodes}, format.Words{Text: "position"}
	for _, tc := range []struct {
		given         format.Leader
		outputs, want []string
	}{
		{format.Leader{Run: run}, []string{"0", "", ""}, []string{"does not lead", "node 1", "not asked"}},
		{format.Leader{Run: run, Field: ".", On: "all"}, []string{"b", "", "a"}, []string{"node 1", "node -1", "node 0"}},
		{format.Leader{Run: run, Expect: "x", On: "monitor"}, []string{"x", "x", "x"},
			[]string{"not asked", "not asked", "node 2"}},
	} {
		ask, err := a.leader(&tc.given)
		require.NoError(t, err)
		for node, want := range tc.want {
			leader, err := ask(t.Context(), cluster.Target{World: positions{of: tc.outputs}, Nodes: nodes, Node: node})
			require.Contains(t, fmt.Sprint("node ", leader, err), want)
		}
	}
	_, err := a.leader(&format.Leader{Field: "leader"})
	require.ErrorContains(t, err, "needs one of query, run and http")
}
