package subjectfile

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
)

func TestComposeJobsAndConditions(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `compose: c.yaml
driver: redis
roles: {form: {clients: false}}`, "c.yaml", `services:
  keys: {image: x, restart: on-failure}
  a: {image: x, depends_on: {keys: {condition: service_completed_successfully}}}
  b: {image: x, depends_on: [a], restart: "no"}
  form: {image: x, restart: "no", depends_on: {a: {condition: service_healthy}, keys: {condition: service_started}}}`))
	require.Equal(t, 2, s.Settings[0].Nodes)
	c := containers(t, s, "default", 2)
	require.Equal(t, []int{2}, c[0].After)
	require.Empty(t, c[0].Until)
	require.Equal(t, map[int]docker.Stage{0: docker.Started}, c[1].Until)
	jobs, err := s.Settings[0].System.(docker.JobSystem).Jobs(make([]docker.Peer, 2))
	require.NoError(t, err)
	require.Len(t, jobs, 2)
	require.Equal(t, []bool{true, false}, []bool{jobs[0].Retry, jobs[1].Retry})
	require.Equal(t, map[int]docker.Stage{0: docker.Healthy, 2: docker.Started}, jobs[1].Container.Until)
}

func TestDataMountWithPlaceholder(t *testing.T) {
	for name, want := range map[string]string{".gitkeep": "/data", ".gitignore": "/data", ".env": ""} {
		s := Must(t, write(t, "assay.yaml", "compose: c.yaml\ndriver: redis", "c.yaml", `services:
  a: {image: x, volumes: ["./shared:/shared", "./a:/data"]}
  b: {image: x, volumes: ["./shared:/shared"]}`, "a/"+name, "", "shared/.gitkeep", ""))
		require.Equal(t, want, containers(t, s, "default", 2)[0].DataDir, name)
	}
}

func TestDeclaredNameWinsInTemplates(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: redis
roles: {a: {image: x, hostname: n1, command: '{{node "n1"}} {{node "n2"}}'}, b: {image: x, aliases: n2}}`))
	require.Equal(t, []string{"0", "1"}, containers(t, s, "default", 2)[0].Cmd)
}
