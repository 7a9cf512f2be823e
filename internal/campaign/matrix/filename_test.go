package matrix

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDirectoryNamesArePortableAndDistinct(t *testing.T) {
	c := Config{Mixes: []Mix{MixOf("link:delay,kill"), MixOf("disk:eio:files=*log"), MixOf("disk:eio:files=log*")}}
	var names []string
	for _, m := range c.Mixes {
		names = append(names, c.fileName(m))
	}
	require.Equal(t, []string{"link-delay+kill", "disk-eio-files-log", "disk-eio-files-log_2"}, names)
}
