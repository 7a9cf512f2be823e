package cluster_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func followers(t *testing.T, setting string) experiment.Spec {
	testsize.Long(t)
	spec := specOf(subjectfile.Must(t, "testdata/followers"), setting)
	spec.Rate = 300
	return spec
}

func TestClientsOfFollowersMustBeServed(t *testing.T) {
	for setting, want := range map[string]checkers.Verdict{
		"redirect": checkers.Held, "refuse": checkers.Held, "loop": checkers.Broken, "never-rejoin": checkers.Broken,
		"identifiers": checkers.Held, "stale-redirect": checkers.Broken,
		"no-scheme": checkers.Held, "other-path": checkers.Held, "wrong-path": checkers.Broken,
	} {
		spec := followers(t, setting)
		spec.Nemesis = "kill:n1@1s-2s"

		out, err := experiment.Execute(t.Context(), spec, experiment.Options{})
		require.NoError(t, err)
		require.Equal(t, want, out.Verdict, out.Story())
		require.Equal(t, want, out.Result(checkers.Recovers).Verdict, out.Story())
	}
}

func TestMoreClientsThanWorkers(t *testing.T) {
	spec := followers(t, "pool")
	spec.Clients = 24
	spec.Nemesis = "kill:n1@1s-2s"

	out, err := experiment.Execute(t.Context(), spec, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())

	// A stored run has no client check, so it depends on the limit in its record.
	stored, err := experiment.FromRecord(out.Record(), []*subject.Subject{spec.Subject})
	require.NoError(t, err)
	again, err := experiment.Execute(t.Context(), stored, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, out.Run.History.Ops, again.Run.History.Ops)
}

func TestANodeThatNeverServedIsAProblemOfTheSetup(t *testing.T) {
	for setting, want := range map[string]string{
		"undeclared": `(?s)node 1 has accepted no change.*"not-leader: PATTERN".*503 Service Unavailable not the leader`,
		"elsewhere":  `"elsewhere.invalid:8080" is no node's address`,
		"other-port": `"node0:7000" is no node's address`,
		"misleading": `node 1 has not joined the cluster`,
		"outside":    `node 1 has not joined the cluster`,
		"unlisted":   `membership.list shows the nodes \[0\] of \[0 1 2\]`,
	} {
		_, err := experiment.Execute(t.Context(), followers(t, setting), experiment.Options{})
		require.Error(t, err, setting)
		require.Regexp(t, want, err.Error())
	}
}

func TestStepsChangeTheMembers(t *testing.T) {
	for _, c := range []struct {
		change nemesis.Members
		want   string
	}{
		{nemesis.Members{What: "join", Add: []int{3}}, "n0 n1 n2 n3"},
		{nemesis.Members{What: "leave", Remove: []int{1}}, "n0 n2"},
		{nemesis.Members{What: "replace", Add: []int{3}, Remove: []int{1}}, "n0 n2 n3"},
		{nemesis.Members{What: "replace", Add: []int{3}, Remove: []int{2}, Lost: true}, "n0 n1 n3"},
	} {
		spec := followers(t, "redirect")
		c.change.Of = []int{0, 1, 2}
		spec.Schedule = []harness.Episode{{For: time.Second, Fault: &c.change}}

		out, err := experiment.Execute(t.Context(), spec, experiment.Options{})
		require.NoError(t, err)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		require.Contains(t, out.Run.History.Faults[0].Effect.Evidence, c.want)
	}
}

func TestStepsFollowRedirects(t *testing.T) {
	for _, setting := range []string{"redirect-queries", "redirect-requests"} {
		spec := followers(t, setting)
		leave := &nemesis.Members{What: "leave", Of: []int{0, 1, 2}, Remove: []int{2}}
		spec.Schedule = []harness.Episode{{For: time.Second, Fault: leave}}

		out, err := experiment.Execute(t.Context(), spec, experiment.Options{})
		require.NoError(t, err, setting)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
	}
}
