package rerun

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestAnotherSettingReplacesOnlyDefaultQuorums(t *testing.T) {
	configure := func(subject.Configuration) (harness.System, error) { return sut.New(sut.Profiles()[0]), nil }
	store := &subject.Subject{Name: "store", Settings: []subject.Setting{
		{Name: "old", Quorums: "2/1/1", Configure: configure},
		{Name: "new", Quorums: "3/2/2", Configure: configure},
	}}
	for storedW, want := range map[int]string{1: "3/2/2", 2: "2/1/2"} {
		s := experiment.Default(store, experiment.Sim)
		s.Setting, s.N, s.R, s.W = "old", 2, 1, storedW
		s = (&Changes{Setting: "new"}).apply(s)
		d, err := s.Deployed()
		require.NoError(t, err)
		require.Equal(t, want, quorum.Sizes{N: d.N, R: d.R, W: d.W}.String())
	}
}
