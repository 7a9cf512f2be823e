package hunt

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestViolationInASurveyIsEnteredOncePerBlock(t *testing.T) {
	profile, err := sut.ProfileByName("one-one")
	require.NoError(t, err)
	c := Usual(&subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "only", System: sut.New(profile.For(3)), Promises: []subject.Promise{{Claim: checkers.Linearizable}},
	}}}, experiment.Sim)
	c.Base.Setting = "only"
	h := hunterOf(t, c)

	s := h.swarm.calm
	s.Nemesis = "partition"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	user := &observation{brokenSurvey: ifBroken(t.Context(), s, out, err)}

	require.Contains(t, h.orBrokenSurvey(t.Context(), 0, user).broken(), checkers.Linearizable)
	require.Same(t, user, h.orBrokenSurvey(t.Context(), 1, user))
	require.NotEmpty(t, h.orBrokenSurvey(t.Context(), h.Block, user).broken())
}
