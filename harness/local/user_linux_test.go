//go:build chaos

package local_test

import (
	"context"
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/local"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/dev/testutil/unprivileged"
)

// namedUser runs the server under an account of its image.
type namedUser struct{ server }

func (s namedUser) Container(number int, peers []node.Peer) node.Container {
	c := s.server.Container(number, peers)
	c.User = "db"
	c.Files = []node.File{{Path: "/etc/passwd", Data: []byte("db:x:70:71::/:\n")}}
	return c
}

func TestNodeHasItsUserWithoutRoot(t *testing.T) {
	unprivileged.Run(t, func(t *testing.T) {
		w, err := local.Start(t.Context(), local.Config{System: namedUser{}, Nodes: 1})
		require.NoError(t, err)
		defer func() { require.NoError(t, w.Close(context.Background())) }()

		response, err := http.Get("http://" + w.Addr(0) + "/file?path=/proc/self/status")
		require.NoError(t, err)
		defer response.Body.Close()
		status, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		for _, line := range []string{`Pid:\t1`, `Uid:(\t70)+`, `Gid:(\t71)+`, `CapPrm:\t0+`, `CapAmb:\t0+`} {
			require.Regexp(t, "(?m)^"+line+"$", string(status))
		}

		described, err := w.RunCommand(t.Context(), 0, []string{"/server", "describe"})
		require.NoError(t, err)
		require.Contains(t, described, "host=n0 dir=/ uid=70 ")
	})
}
