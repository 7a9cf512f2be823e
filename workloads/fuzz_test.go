package workloads_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/workloads"
)

func FuzzParseReread(f *testing.F) {
	f.Add("17@1.2s-1.6s")
	f.Add("-1@2s-1s")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := workloads.ParseReread(text)
		if err != nil {
			return
		}
		again, err := workloads.ParseReread(r.String())
		require.NoError(t, err)
		require.Equal(t, r, again)
	})
}
