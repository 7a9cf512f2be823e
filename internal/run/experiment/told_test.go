package experiment

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// Clients that are a program are told the same when a run is made again from its record.
func TestClientsAreToldTheSame(t *testing.T) {
	s := Default(sut.Subject(), Program)
	s.Setting, s.Nemesis, s.Seed = "abd", "kill", 1
	run, err := s.Resolve()
	require.NoError(t, err)
	test, err := run.harnessTest()
	require.NoError(t, err)
	stored, err := FromRecord(run.record(&test), []*subject.Subject{s.Subject})
	require.NoError(t, err)
	again, err := stored.Resolve()
	require.NoError(t, err)
	first, second := run.clientsChoice(), again.clientsChoice()
	require.Equal(t, first, second)
	require.NotEmpty(t, first.Workload)
}
