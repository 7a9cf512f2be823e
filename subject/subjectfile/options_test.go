package subjectfile

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
)

const withOptions = `driver: redis
releases: a tag of the image
vars: {fsync: always, hz: "10"}
options:
  fsync: when the log is synced
  hz: {doc: timer frequency, values: [1, 100]}
roles:
  db:
    image: example.invalid/kv:{{or release "7"}}
    command: kv --fsync {{fsync}} --hz {{hz}}
settings:
  pinned: {roles: {db: {image: "example.invalid/kv:6", command: "kv --fsync {{fsync}}"}}}
  lazy: {vars: {fsync: never}}
`

func TestOptionsAndReleaseSetVariables(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", withOptions))
	require.Equal(t, []subject.Option{{Name: "fsync", Doc: "when the log is synced"}, {Name: "hz", Doc: "timer frequency", Values: []string{"1", "100"}}}, s.Options)
	for _, c := range []struct{ setting, with, release, want string }{
		{"lazy", "hz=5", "", "example.invalid/kv:7 kv --fsync never --hz 5"},
		{"lazy", "fsync=no,hz=6", "8.2", "example.invalid/kv:8.2 kv --fsync no --hz 6"},
		{"lazy", "", "", "example.invalid/kv:7 kv --fsync never --hz 10"},
		{"pinned", "fsync=no", "", "example.invalid/kv:6 kv --fsync no"},
		{"pinned", "hz=5", "", "setting pinned: none of its templates uses the option hz"},
		{"pinned", "", "8.2", "setting pinned: --release needs {{release}} in an image"},
	} {
		d, err := s.Deployed(subject.Choice{Setting: c.setting, Nodes: 1, With: c.with, Release: c.release})
		require.NoError(t, err)
		if d.Wrong != nil {
			require.ErrorContains(t, d.Wrong, c.want)
			continue
		}
		system := d.System.(docker.System)
		image, err := system.Image(t.Context(), "amd64")
		require.NoError(t, err)
		require.Equal(t, c.want, image.Ref+" "+strings.Join(system.Container(0, []docker.Peer{{Addr: netip.IPv6Loopback()}}).Cmd, " "))
	}
}

func TestTheSizeLimitFollowsAnOption(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", withOptions+"max-value-size: '{{hz}}00'\n"))
	for with, want := range map[string]int{"": 1000, "hz=7": 700} {
		d, err := s.Deployed(subject.Choice{Setting: "lazy", Nodes: 1, With: with})
		require.NoError(t, err)
		require.Equal(t, want, d.System.(harness.SizeLimited).MaxValueSize())
	}
}

func TestMistakesInOptions(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{" --hz {{hz}}", "", ":6: the option hz would have no effect"},
		{"options:", "options:\n  release: x", ":5: --release sets the variable release"},
		{"options:", "max-value-size: 1MB\noptions:", "use a positive number of bytes"},
		{"[1, 100]", "[per-operation]", "expanded once per run"},
		{"[1, 100]", "[1, a b]", `has the value "a b"`},
		{"settings:", "invariants: {a: {facts: 'GET {{hz}}'}}\nsettings:", "an invariant uses the option hz"},
		{"releases: a tag of the image\n", "", `variable "release"`},
		{`example.invalid/kv:{{or release "7"}}`, `{programs: kv, version: "1"}`, "a version without packages"},
	} {
		require.Contains(t, withOptions, c.old)
		_, err := Load(write(t, "assay.yaml", strings.Replace(withOptions, c.old, c.new, 1)))
		require.ErrorContains(t, err, c.want)
	}
}

// The clients' program of the program world gets the run's choice, and the variables that it has set.
func TestClientsAcceptOptions(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: {http: {read: "GET /{{space}}/{key}"}}
releases: a version of the server
vars: {space: kv, release: v1.0.0}
options: {space: the path}
roles: {db: {go: "example.invalid/kv@{{release}}", ports: 80}}
`))
	choice := subject.Choice{Setting: "default", Nodes: 1, With: "space=other", Release: "v2.0.0"}
	d, err := s.Deployed(choice)
	require.NoError(t, err)
	require.Equal(t, "example.invalid/kv@v2.0.0", d.System.(program.System).Program().Package)
	name, value, _ := strings.Cut(d.System.(program.WithClientsEnv).ClientsEnv()[0], "=")
	require.Contains(t, value, "/other/")
	t.Setenv(name, value)
	clients, err := assemble.ClientsSetting()
	require.NoError(t, err)
	require.Equal(t, d.System.Name(), clients.System.Name())
}

func TestReleaseSelectsADependency(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: http
releases: a version of the engine
roles:
  db:
    go: {package: example.invalid/kv, versions: 'example.invalid/engine@{{or release "v1.0.0"}}'}
    ports: 80
`))
	for release, want := range map[string]string{"": "v1.0.0", "v1.2.0": "v1.2.0"} {
		d, err := s.Deployed(subject.Choice{Setting: "default", Nodes: 1, Release: release})
		require.NoError(t, err)
		require.Equal(t, []string{"example.invalid/engine@" + want}, d.System.(program.System).Program().Versions)
	}
}

func TestFixesReachTheProgram(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: http
roles:
  db:
    go:
      package: example.invalid/kv
      fixes: [{module: example.invalid/engine@, build: a_unix.go, skip: [a_other.go], add: {b.go: package engine}}]
    ports: 80
`))
	d, err := s.Deployed(subject.Choice{Setting: "default", Nodes: 1})
	require.NoError(t, err)
	require.Equal(t, []program.Fix{{
		Module: "example.invalid/engine@", Build: []string{"a_unix.go"}, Skip: []string{"a_other.go"},
		Add: map[string]string{"b.go": "package engine"},
	}}, d.System.(program.System).Program().Fixes)
}
