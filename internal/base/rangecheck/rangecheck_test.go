package rangecheck_test

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

func TestRange(t *testing.T) {
	keys := rangecheck.Range[int]{Flag: "keys", Field: "keys", Least: 1, Most: 1_000_000}
	require.NoError(t, keys.Check(1))
	require.NoError(t, keys.Check(1_000_000))
	require.EqualError(t, keys.Check(0), "--keys 0 is out of range: use 1 to 1000000")
	require.EqualError(t, rangecheck.InFile("a/test.json", keys.Check(0)), `a/test.json: "keys" is 0, which is out of range: use 1 to 1000000`)

	rate := rangecheck.Range[float64]{Flag: "rate", Most: 1e6, Or: "0: unlimited"}
	require.EqualError(t, rate.Check(math.NaN()), "--rate NaN is out of range: use 0 to 1000000 (0: unlimited)")
	require.EqualError(t, rate.Check(math.Inf(1)), "--rate +Inf is out of range: use 0 to 1000000 (0: unlimited)")
	require.Error(t, rate.Check(-1e-9))

	settle := rangecheck.Range[time.Duration]{Flag: "settle", Most: 90 * time.Minute}
	require.EqualError(t, settle.Check(math.MaxInt64), "--settle 2562047h47m16.854775807s is out of range: use 0s to 1h30m")
}

func TestInFileKeepsWhatElseIsSaid(t *testing.T) {
	require.NoError(t, rangecheck.InFile("f", nil))
	cause := errors.New("unknown setting")
	require.ErrorIs(t, rangecheck.InFile("f", cause), cause)
	at := rangecheck.Range[int]{Field: "at_ns", Most: 5}.Check(9)
	require.EqualError(t, rangecheck.InFile("f", fmt.Errorf("episode 3: %w", at)), `f: episode 3: "at_ns" is 9, which is out of range: use 0 to 5`)
}
