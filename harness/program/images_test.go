package program

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	nodespec "github.com/assay-chaos/assay/harness/node"
)

type fixedContainer struct {
	kv
	container nodespec.Container
}

func (s fixedContainer) Container(int, []nodespec.Peer) nodespec.Container { return s.container }

func TestImagesRunTheProgramWhateverItIsCalled(t *testing.T) {
	for _, init := range [][]string{{"format"}, {"kv", "format"}} {
		variants := map[string]nodespec.Variant{"rescue": {Entrypoint: []string{"kv", "rescue"}}}
		s := fixedContainer{container: nodespec.Container{Entrypoint: []string{"kv", "-v"}, Init: init, Variants: variants}}
		c := registration{}.WithImages(s).Container(0, nil)
		require.Equal(t, []string{"/server", "-v"}, c.Entrypoint)
		require.Equal(t, []string{"/server", "format"}, c.Init)
		require.Equal(t, []string{"/server", "rescue"}, c.With("rescue").Entrypoint)
		require.Equal(t, "kv", variants["rescue"].Entrypoint[0], "the system's own container is unchanged")
	}
}

type directKV struct{ kv }

func (directKV) Serves(context.Context, *World, int) error { return nil }

func TestDirectSystemGetsNoImages(t *testing.T) {
	require.Nil(t, registration{}.WithImages(directKV{}))
}
