package replica

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// A record that is appended to the intact prefix of any log is recovered.
func FuzzRecover(f *testing.F) {
	f.Add(append(record("k", "1"), "k\t2\t"...))
	f.Fuzz(func(t *testing.T, log []byte) {
		_, intact := Recover(log)
		r, _ := Recover(append(log[:intact:intact], record("k", "3")...))
		require.Equal(t, "3", r.values["k"])
	})
}
