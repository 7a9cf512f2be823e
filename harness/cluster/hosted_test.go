package cluster_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func oneNode() cluster.Spec {
	role := cluster.Role{Name: "node", Container: docker.Container{
		Cmd:   []string{"--id", "0", "--peers", "127.0.0.1:7800", "--listen-peer", ":7800", "--listen-client", ":7801", "--data", "/data"},
		Ports: []int{7801}, DataDir: "/data",
	}}
	role.Program.Package = "github.com/assay-chaos/assay/store/node/assay-node"
	return cluster.Spec{Roles: []cluster.Role{role}, Driver: http.Driver{Read: "GET /v1/kv/{key}"}}
}

func subjectOf(t *testing.T, spec cluster.Spec) *assay.Subject {
	system, err := cluster.New(spec)
	require.NoError(t, err)
	setting := assay.Setting{Name: "only", System: system, Nodes: 1, Promises: []assay.Promise{{Claim: "no-phantom"}}}
	return &assay.Subject{Name: "store", Settings: []assay.Setting{setting}}
}

func TestOnlyPlainDescriptionsGetTheStandardClients(t *testing.T) {
	clientsOf := func(spec cluster.Spec) string {
		s := experiment.Default(subjectOf(t, spec), experiment.Program)
		s.Setting = "only"
		d, err := s.Deployed()
		require.NoError(t, err)
		return d.System.(program.WithClients).Clients().Package
	}
	spec := oneNode()
	require.Contains(t, clientsOf(spec), "assay-clients")
	spec.Setup = func(context.Context, cluster.Target) (string, error) { return "", nil }
	require.Empty(t, clientsOf(spec))
}

func TestRepliesFailAlone(t *testing.T) {
	testsize.Long(t)
	assay.Script(t, subjectOf(t, oneNode()), func(c *assay.Cluster) {
		for _, fault := range []string{"link:reset:100%:replies", "link:delay:5s:replies", "partition:one-way"} {
			require.NoError(t, c.Node(0).Put("k", "old"))
			heal := c.Inject(fault)
			require.Error(t, c.Node(0).Put("k", fault))
			heal()
			value, err := c.Node(0).Get("k")
			require.NoError(t, err)
			require.Equal(t, fault, value, "the request has arrived")
		}
	})
}
