package subjectfile

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
)

func TestLogPatternsAndInvariants(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: http
roles: {node: {go: ./server, count: 3, ports: 80}}
log-never: panic
log-expect: ['elected', 'term \d{1,3}']
invariants:
  same-entry: {facts: {http: GET /entries}, every: 1s, roles: [node]}
settings:
  strict: {log-never: [panic, warning]}
  usual: {}
`, "server/main.go", ""))
	require.Equal(t, []string{"panic", "warning"}, s.Settings[0].LogNever)
	set := s.Settings[1]
	require.Equal(t, []string{"panic"}, set.LogNever)
	require.Equal(t, []string{"elected", `term \d{1,3}`}, set.LogExpect)
	require.Equal(t, time.Second, set.Invariants[0].Every)

	// The client program of the program world reads the facts.
	name, value, _ := strings.Cut(set.System.(program.WithClientsEnv).ClientsEnv()[0], "=")
	t.Setenv(name, value)
	clients, err := assemble.ClientsSetting()
	require.NoError(t, err)
	require.Equal(t, "same-entry", clients.Invariants[0].Name)
}
