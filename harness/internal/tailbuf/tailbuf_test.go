package tailbuf

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBufferKeepsTheEnd(t *testing.T) {
	b := Buffer{Size: 4}
	fmt.Fprint(&b, "abc")
	require.Equal(t, "abc", string(b.Bytes()))

	fmt.Fprint(&b, "def")
	require.Equal(t, "cdef", string(b.Bytes()))
}
