package clients

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

type system struct {
	harness.System
	deployment subject.Deployment
}

var subjects = []*subject.Subject{{Name: "kv", Settings: []subject.Setting{{
	Name: "only",
	Deploy: func(d subject.Deployment) subject.Deployed {
		nothing := func(checkers.Claim) subject.Expectation { return subject.Expectation{} }
		return subject.Deployed{System: system{deployment: d}, Expect: nothing}
	},
}}}}

func TestWorkloadsAndFaultsOfTheHost(t *testing.T) {
	for _, workload := range []string{"register", "counter", "mine"} {
		c := subject.Choice{Setting: "only", Nodes: 3, Workload: workload, Nemesis: "partition,flood,kill:one"}
		selected, _, err := Select(subjects, c)
		require.NoError(t, err)
		d := selected.(system).deployment
		require.Equal(t, workload, d.Workload.Name)
		require.Equal(t, "partition,kill:one", nemesis.List(d.Faults))
	}
}

func TestErrorsNameTheRemedy(t *testing.T) {
	for _, c := range []subject.Choice{{Subject: "other"}, {Setting: "other"}} {
		_, _, err := Select(subjects, c)
		require.ErrorContains(t, err, "a Clients method")
	}
	_, _, err := Select([]*subject.Subject{{File: "assay.yaml", Path: "../assay.yaml"}}, subject.Choice{Subject: "kv"})
	require.ErrorContains(t, err, "cannot read ../assay.yaml")
}
