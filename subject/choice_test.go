package subject_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/subject"
)

func TestChoiceTravelsByEnvironment(t *testing.T) {
	_, err := subject.ChoiceFromEnv()
	require.ErrorContains(t, err, "to be the clients of a simulated cluster")

	var asked subject.Deployment
	s := &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "only", Deploy: func(d subject.Deployment) subject.Deployed {
		asked = d
		return subject.Deployed{}
	}}}}
	c := subject.Choice{Subject: "store", Setting: "only", Workload: "register", Nemesis: "kill,partition:ring", Nodes: 5, N: 3, R: 1, W: 2, OpTimeout: time.Second}
	name, value, _ := strings.Cut(c.Env(), "=")
	t.Setenv(name, value)
	got, err := subject.ChoiceFromEnv()
	require.NoError(t, err)
	_, err = s.Deployed(got)
	require.ErrorContains(t, err, "its Deploy must return a System")
	require.Equal(t, "register", asked.Workload.Name)
	asked.Workload = nil
	require.Equal(t, subject.Deployment{Nodes: 5, N: 3, R: 1, W: 2, Faults: faults(t, "kill,partition:ring"), OpTimeout: time.Second}, asked)
}
