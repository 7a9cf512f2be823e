package confidence

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAsFew(t *testing.T) {
	require.InDelta(t, 1.0/252, AsFew(0, 5, 5, 5), 1e-12)
	require.InDelta(t, 17.0/70, AsFew(1, 4, 3, 4), 1e-12)
	require.InDelta(t, 20.0*19*18/(40*39*38), AsFew(0, 20, 3, 20), 1e-12)
	require.Equal(t, 1.0, AsFew(0, 20, 0, 20))
	require.Equal(t, 1.0, AsFew(0, 0, 5, 5))
	require.Equal(t, 1.0, AsFew(3, 20, 0, 0))
}
