package relay

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// fakeNode is a world with one node, whose connections the test serves.
type fakeNode struct {
	harness.World
	listener net.Listener
	down     atomic.Bool
}

func (n *fakeNode) Status(context.Context, int) (harness.Status, error) {
	return harness.Status{Up: !n.down.Load()}, nil
}

func (*fakeNode) Now() int64 { return 0 }

func start(t *testing.T) (*Relay, *fakeNode) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	node := &fakeNode{listener: listener}
	r, err := Start(node, 0, listener.Addr().String)
	require.NoError(t, err)
	t.Cleanup(r.Stop)
	return r, node
}

// connect returns both ends of a working connection through the relay.
func connect(t *testing.T, r *Relay, node *fakeNode) (client, server net.Conn) {
	client, err := net.Dial("tcp", r.Address())
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	server, err = node.listener.Accept()
	require.NoError(t, err)
	t.Cleanup(func() { _ = server.Close() })
	requirePasses(t, client, server)
	return client, server
}

func requirePasses(t *testing.T, from, to net.Conn) {
	_, err := from.Write([]byte{1})
	require.NoError(t, err)
	_, err = to.Read(make([]byte, 1))
	require.NoError(t, err)
}

func requireReset(t *testing.T, conn net.Conn) {
	received, err := io.ReadAll(conn)
	require.Error(t, err)
	require.Empty(t, received)
}

var resetAll = harness.Impairment{Effect: harness.LinkReset, Share: 1}

func TestALostReplyDoesNotCancelItsRequest(t *testing.T) {
	r, node := start(t)
	require.Positive(t, r.replies.resetDelay)
	r.replies.resetDelay = time.Hour
	client, server := connect(t, r, node)
	require.NoError(t, r.SetLink(t.Context(), r.replies.link, resetAll, 0))
	_, err := server.Write(make([]byte, 32<<20)) // more than the buffers hold, so the relay has read some
	require.NoError(t, err)
	requirePasses(t, client, server)
	require.NoError(t, server.Close())
	requireReset(t, client)
}

func TestALostReplyResetsBothEnds(t *testing.T) {
	r, node := start(t)
	r.replies.resetDelay = time.Millisecond
	client, server := connect(t, r, node)
	require.NoError(t, r.SetLink(t.Context(), r.replies.link, resetAll, 0))
	_, err := server.Write([]byte("reply"))
	require.NoError(t, err)
	requireReset(t, client)
	requireReset(t, server)
}

func TestAResetReachesIdleConnections(t *testing.T) {
	r, node := start(t)
	client, server := connect(t, r, node)
	require.NoError(t, r.SetLink(t.Context(), r.requests.link, resetAll, 0))
	carried, err := r.Carried(t.Context(), r.requests.link)
	require.NoError(t, err)
	require.EqualValues(t, 1, carried.Resets)
	requireReset(t, client)
	requireReset(t, server)
	require.NoError(t, r.SetLink(t.Context(), r.requests.link, harness.Impairment{}, 0))
	connect(t, r, node)
}

func setDown(t *testing.T, r *Relay, node *fakeNode, down bool) {
	node.down.Store(down)
	_, err := r.FollowNode()
	require.NoError(t, err)
}

func TestADialIsRefusedWhileTheNodeIsDown(t *testing.T) {
	r, node := start(t)
	connect(t, r, node)
	setDown(t, r, node, true)
	_, err := net.Dial("tcp", r.Address())
	require.ErrorContains(t, err, "refused")
	setDown(t, r, node, false)
	connect(t, r, node)
}
