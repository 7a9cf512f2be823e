//go:build chaos

package docker_test

import (
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// nonRoot is the test system with a user other than root.
type nonRoot struct{ testSystem }

func (s nonRoot) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	c.User = "1234"
	return c
}

func TestAssertionsOutliveTheirNode(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for name, cfg := range map[string]docker.Config{
		"docker": {System: nonRoot{}, Nodes: 2},
		"local":  {Local: true, Nodes: 2, FaultyDisks: true},
	} {
		t.Run(name, func(t *testing.T) {
			w, ctx := start(t, cfg), t.Context()
			require.Nil(t, w.Assertions(ctx))
			began := w.Now()
			for message, then := range map[string]func() error{
				"kill": func() error { return w.Kill(ctx, 1, lease) },
				"wipe": func() error { return w.Wipe(ctx, 1) },
				"command": func() error {
					_, err := w.RunCommand(ctx, 1, []string{"/testnode", "lookup", "localhost"})
					return err
				},
			} {
				_, err := get(ctx, w.Addr(1), "/assert", url.Values{"message": {message}})
				require.NoError(t, err)
				require.NoError(t, then())
				require.NoError(t, w.Start(ctx, 1))
				serves(t, w, 1)
			}
			s := w.Assertions(ctx)
			require.Empty(t, s.Unread)
			require.Len(t, s.All, 3)
			for _, a := range s.All {
				require.Equal(t, []int{1}, a.FailedOn)
				require.Greater(t, a.Failed.At, began-int64(time.Second))
				require.Less(t, a.Failed.At, w.Now())
			}
		})
	}
}
