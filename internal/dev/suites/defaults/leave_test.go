package defaults

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestLeavingAddsANodeOnlyIfTheClusterCanGrow(t *testing.T) {
	const common = `
driver: http
membership:
  list: GET /members
  join: {http: 'PUT /members/{{target}}', on: member}
  leave: {http: 'DELETE /members/{{target}}', on: member}
`
	const fixed = "roles: {node: {go: ., count: 3, ports: [8080]}}\n"
	const scaling = "roles: {node: {go: ., count: 3, ports: [8080], scales: true}}\n"
	for _, c := range []struct {
		file    string
		nodes   int
		refusal string
	}{
		{fixed, 3, ""},
		{scaling, 4, ""},
		{fixed + "quorums: {r: 2, w: 2}", 3, ""},
		{scaling + "quorums: {r: 2, w: 2}", 3, ""},
		{scaling + "quorums: {n: 3, r: 2, w: 2}", 4, ""},
		{fixed + "quorums: {n: 3, r: 2, w: 2}", 3, "no node can leave with 3 replicas"},
		{fixed + "quorums: {r: 1, w: all}", 3, "a quorum of 3 needs all nodes"},
	} {
		file := filepath.Join(t.TempDir(), "assay.yaml")
		require.NoError(t, os.WriteFile(file, []byte(common+c.file), 0o644))

		for _, faults := range []string{"leave", "join,leave"} {
			s, _ := campaign.Defaults(subjectfile.Must(t, file), experiment.Program)
			s.Setting = "default"
			s.Nemesis = faults
			s.Adjust(experiment.DefaultNodes | experiment.AddNodes)

			require.Equal(t, c.nodes, s.Nodes, c.file)
			if c.refusal == "" {
				require.NoError(t, s.Validate(), c.file)
			} else {
				require.ErrorContains(t, s.Validate(), c.refusal, c.file)
			}
		}
	}
}
