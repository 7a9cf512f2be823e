package logquote

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFoldCountsRepeatedLines(t *testing.T) {
	log := "starting\nframe 1\nframe 2\n"
	for i := range 69 {
		log += fmt.Sprintf("%d.5s rejected the key\n", i)
	}
	require.Equal(t, "starting\nframe 1\nframe 2\n68.5s rejected the key (the last of 69 such lines)\n", Fold(log))
}
