package driver_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver"
)

func TestFindByAlias(t *testing.T) {
	c := driver.Cluster{{Name: "a", Aliases: []string{"any", "b"}}, {Name: "b", Aliases: []string{"any", "own"}}}
	for host, want := range map[string]int{"a": 0, "b": 1, "own": 1, "any": -1, "": -1} {
		require.Equal(t, want, c.Find(host), host)
	}
}
