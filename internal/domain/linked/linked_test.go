package linked_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// neutral is a system that imports no world. These tests must not import one either.
type neutral struct{ harness.System }

func (neutral) Name() string                                      { return "neutral" }
func (neutral) Image(context.Context, string) (node.Image, error) { return node.Image{}, nil }
func (neutral) Container(int, []node.Peer) node.Container         { return node.Container{} }
func (neutral) Ready(context.Context, string) error               { return nil }

func TestWorldThatIsNotLinked(t *testing.T) {
	const remedy = `world: add import _ "github.com/assay-chaos/assay/harness/`
	of := &subject.Subject{Name: "neutral", Settings: []subject.Setting{{Name: "plain", System: neutral{}}}}
	require.Equal(t, []string{"docker", "local"}, experiment.Worlds(of), "a test must fail there, not be skipped")
	for world, want := range map[string]string{
		"docker":  "built without the docker " + remedy,
		"local":   "built without the local " + remedy,
		"program": "neutral does not run in the simulator",
	} {
		s := experiment.Default(of, world)
		s.Setting, s.Nemesis = "plain", "kill"
		s.Adjust(experiment.DropFaults)
		_, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.ErrorContains(t, err, want)
		_, err = s.Abilities(t.Context())
		require.ErrorContains(t, err, want)
	}
}
