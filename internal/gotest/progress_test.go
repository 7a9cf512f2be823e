package gotest

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProgressBreaksEverySilenceUntilItStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		p := newProgress(&out)
		p.set("a quick step")
		time.Sleep(4 * time.Second)
		p.print("building")
		p.set("run %d", 1)
		time.Sleep(11 * time.Second)
		p.stop()
		p.print("a late report of a build")
		time.Sleep(time.Hour)
		require.Equal(t, "assay: [4s] building\nassay: [9s] run 1\nassay: [14s] run 1\n", out.String())
	})
}
