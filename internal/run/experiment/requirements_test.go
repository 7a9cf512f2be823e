package experiment

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/store/sut"
)

// What assay faults says that a fault needs is in the documentation, and the privileges that the
// table of agents gives a kind are among what it says.
func TestRequirementsAreThoseOfTheDocumentation(t *testing.T) {
	docs, err := os.ReadFile("../../../docs/reference/worlds.md")
	require.NoError(t, err)
	s := Default(sut.Subject(), Sim)
	s.Setting = "abd"
	all, err := s.Abilities(t.Context())
	require.NoError(t, err)

	names := regexp.MustCompile(`\b[A-Z_]{3,}\b|/[\w/]+|Linux [\d.]+`)
	byKind := map[string]string{}
	for _, a := range all {
		if a.Fault.Kind == harness.ActionKind {
			continue // it needs nothing from the kernel
		}
		onlySimulated := a.Fault.Needs() == harness.CanSkewTimers || a.Fault.Needs() == harness.CanChooseMoment ||
			a.Fault.Needs() == harness.CanDelayFailpoints
		require.Equal(t, onlySimulated, a.Requirement() == "", "docker.Requirement of %s", a.Fault)
		for _, name := range names.FindAllString(a.Requirement(), -1) {
			require.True(t, strings.Contains(string(docs), name), "%s needs %s", a.Fault, name)
		}
		byKind[a.Fault.Kind] += a.Requirement()
	}
	_, table, _ := strings.Cut(string(docs), "| fault | how | agent |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := regexp.MustCompile(`(?m)^\| (\w+).*\|(.*)\|$`).FindAllStringSubmatch(table, -1)
	require.NotEmpty(t, rows)
	for _, row := range rows {
		for _, privilege := range regexp.MustCompile("`([A-Z_]+)`").FindAllStringSubmatch(row[2], -1) {
			require.Contains(t, byKind[row[1]], privilege[1], row[1])
		}
	}
}
