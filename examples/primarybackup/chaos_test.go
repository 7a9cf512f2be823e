package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// The store promises too much: this test is there to show that it is found.
func TestFailoverIsNotLinearizable(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, subject, "register", assay.Nemesis("partition,kill"), assay.Breaks("linearizable"), assay.Worlds("program", "docker"))
}

// An isolated primary keeps answering, after a backup has taken over.
func TestIsolatedPrimaryIsStale(t *testing.T) {
	testsize.Long(t)
	assay.Script(t, subject, func(c *assay.Cluster) {
		time.Sleep(time.Second) // a backup replaces only a primary that has answered its pings
		primary := c.Leader()
		backup := c.Node((primary + 1) % c.Nodes())
		c.Isolate(primary)
		require.Eventually(t, func() bool { return backup.Put("k", "new") == nil }, time.Minute, 70*time.Millisecond)
		value, err := c.Node(primary).Get("k")
		require.NoError(t, err)
		require.Empty(t, value)
	}, assay.Breaks("linearizable"), assay.Worlds("program"))
}
