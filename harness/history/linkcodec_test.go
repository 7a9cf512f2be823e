package history

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestObservedEffectIsNotDecodedAsLinks(t *testing.T) {
	f, links := Fault{Start: 5}, []Link{{0, 1}}
	require.True(t, f.decodeLinks(linksAsProof(impairsInFile, links, f.Start)))
	require.False(t, f.decodeLinks(Proof{At: 6, Evidence: "impairs []"}))
	require.Equal(t, links, f.Impaired)
}
