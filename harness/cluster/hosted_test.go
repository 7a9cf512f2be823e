package cluster_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func oneNode() cluster.Spec {
	role := cluster.Role{Name: "node", Container: docker.Container{Cmd: []string{"node", "node"}, Ports: []int{8080}}}
	role.Program.Package = "./testdata/server"
	return cluster.Spec{Roles: []cluster.Role{role}, Driver: http.Driver{}}
}

func subjectOf(t *testing.T, spec cluster.Spec) *assay.Subject {
	system, err := cluster.New(spec)
	require.NoError(t, err)
	setting := assay.Setting{Name: "only", System: system, Nodes: 1, Promises: []assay.Promise{{Claim: "no-phantom"}}}
	return &assay.Subject{Name: "store", Settings: []assay.Setting{setting}}
}

func specOf(s *assay.Subject, setting string) experiment.Spec {
	spec := experiment.Default(s, experiment.Program)
	spec.Setting, spec.Nodes, spec.Seed, spec.Rate = setting, s.Settings[0].Nodes, 1, 50
	return spec
}

func TestUserCodeKeepsTheClientProgram(t *testing.T) {
	onHost := func(s *assay.Subject) bool {
		spec := specOf(s, s.Settings[0].Name)
		d, err := spec.Deployed()
		require.NoError(t, err)
		_, direct := d.System.(program.Direct)
		return direct
	}
	step := func(context.Context, cluster.Target) (string, error) { return "", nil }
	for name, change := range map[string]func(*cluster.Spec){
		"setup":     func(s *cluster.Spec) { s.Setup = step },
		"readiness": func(s *cluster.Spec) { s.Roles[0].Ready = step },
		"driver":    func(s *cluster.Spec) { s.Driver = struct{ http.Driver }{} },
		"protocol":  func(s *cluster.Spec) { s.Driver = http.Driver{Protocol: &http.Protocol{Name: "own"}} },
		"clients":   func(s *cluster.Spec) { s.Clients.Package = "./clients" },
	} {
		spec := oneNode()
		change(&spec)
		require.False(t, onHost(subjectOf(t, spec)), name)
	}
	read := func(context.Context, harness.World, int) (harness.Facts, error) { return nil, nil }
	for _, s := range []*assay.Subject{subjectOf(t, oneNode()), subjectfile.Must(t, "testdata")} {
		require.True(t, onHost(s))
		s.Settings[0].Invariants = append(s.Settings[0].Invariants, harness.Invariant{Name: "own", Read: read})
		require.False(t, onHost(s))
	}
}

func TestHostClientsRunAWholeSubjectFile(t *testing.T) {
	testsize.Long(t)
	for _, driver := range []string{"http", "redis"} {
		t.Run(driver, func(t *testing.T) {
			spec := specOf(subjectfile.Must(t, "testdata"), driver)
			spec.Nemesis = "kill:leader@0s-1s,action:restart@2s-3s,pause:leader@4s-5s"
			dir, err := results.Create(t.TempDir(), driver)
			require.NoError(t, err)
			out, err := experiment.Execute(t.Context(), spec, experiment.Options{Dir: dir})
			require.NoError(t, err)
			require.Empty(t, out.Record().Programs.Clients)
			require.Equal(t, checkers.Broken, out.Result(checkers.Linearizable).Verdict)
			require.Equal(t, checkers.Broken, out.Result(checkers.Invariants).Verdict)
			verified := campaign.Classify(t.Context(), &spec, out, nil, nil).Verified
			require.Subset(t, verified, []string{"kill", "action", "pause"}, out.Story())

			saved, err := results.Load(dir.Path())
			require.NoError(t, err)
			var kinds []string
			for _, e := range saved.Trace.Events {
				kinds = append(kinds, e.Kind)
			}
			require.Subset(t, kinds, []string{"request", "reply"})

			again, different, err := experiment.Twice(t.Context(), spec, experiment.Options{})
			require.NoError(t, err)
			require.Empty(t, different)
			require.Equal(t, out.Hash, again.Hash)
		})
	}
}

func TestRepliesFailAlone(t *testing.T) {
	testsize.Long(t)
	for _, d := range []struct {
		driver driver.Driver
		port   int
	}{{http.Driver{}, 8080}, {redis.Driver{}, 6379}} {
		spec := oneNode()
		spec.Driver, spec.Roles[0].Container.Ports = d.driver, []int{d.port}
		assay.Script(t, subjectOf(t, spec), func(c *assay.Cluster) {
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
}

// BenchmarkClients compares a run with the clients on the host and in a client program.
func BenchmarkClients(b *testing.B) {
	for _, where := range []string{"host", "program"} {
		b.Run(where, func(b *testing.B) {
			s := subjectfile.Must(b, "testdata")
			setting := &s.Settings[0]
			if where == "program" {
				type withoutOnHost interface {
					program.ProgramSet
					program.WithClients
					program.WithClientsEnv
					harness.NodeReadier
				}
				setting.System = struct{ withoutOnHost }{setting.System.(withoutOnHost)}
			}
			spec := specOf(s, "http")
			spec.Rate = 200
			run := func() {
				out, err := experiment.Execute(b.Context(), spec, experiment.Options{})
				require.NoError(b, err)
				require.Equal(b, where == "host", out.Record().Programs.Clients == "")
			}
			run() // builds the programs
			for b.Loop() {
				run()
			}
		})
	}
}
