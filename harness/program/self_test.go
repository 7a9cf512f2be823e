package program

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/build"
)

func TestClientsGetTheFixesOfTheServers(t *testing.T) {
	fixes := []Fix{{Module: "example.org/db@", Build: []string{"lock_unix.go"}}}
	for _, s := range []System{kv{}, struct{ System }{kv{}}} { // with and without a separate program
		p, err := clientsOf(t.Context(), s, []Program{{Fixes: fixes}}, nil)
		require.NoError(t, err)
		require.Equal(t, build.Optional(fixes), p[0].Fixes)
	}
}
