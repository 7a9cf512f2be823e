package program_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// direct is the store in testdata with clients in this process.
type direct struct{}

func (direct) Name() string                        { return "direct" }
func (direct) Program() program.Program            { return program.Program{Package: "./testdata/kv"} }
func (direct) Ready(context.Context, string) error { return errors.ErrUnsupported }

func (direct) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data"}
}

func (direct) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := client{w: w, node: node}.Get(ctx, "ready")
	return err
}

func (direct) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.New(client{w: w.(*program.World), node: node}), nil
}

func (direct) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type client struct {
	kv.Store // registers need no more than what follows
	w        *program.World
	node     int
}

func (client) Close() error { return nil }

func (c client) Get(ctx context.Context, key string) (string, error) {
	return c.do(ctx, http.MethodGet, key, "")
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.do(ctx, http.MethodPut, key, value)
	return err
}

func (c client) do(ctx context.Context, method, key, value string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+c.w.Addr(c.node)+"/kv/"+key, strings.NewReader(value))
	if err != nil {
		return "", err
	}
	resp, err := (&http.Client{Transport: c.w}).Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusNotFound:
		return "", nil
	case http.StatusOK:
		text, err := io.ReadAll(resp.Body)
		return string(text), err
	}
	return "", errors.New(resp.Status)
}

func TestDirectClients(t *testing.T) {
	testsize.Long(t)
	w, err := program.Start(t.Context(), program.Config{System: direct{}, Nodes: 1, Seed: 1})
	require.NoError(t, err)
	defer w.Close(t.Context())
	c, ctx := client{w: w}, t.Context()

	large := strings.Repeat("more than a connection takes at once ", 30_000)
	require.NoError(t, c.Put(ctx, "a", large))
	got, err := c.Get(ctx, "a")
	require.NoError(t, err)
	require.True(t, got == large)

	require.NoError(t, w.Pause(ctx, 0, time.Minute))
	began := w.Now()
	err = w.Await(ctx, func(ctx context.Context) error {
		ctx, cancel := w.Timeout(ctx, time.Second)
		defer cancel()
		return c.Put(ctx, "a", "1")
	})
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.False(t, harness.IsDefinite(err), "it was sent")
	require.EqualValues(t, time.Second, w.Now()-began)

	require.NoError(t, w.Kill(ctx, 0, time.Minute))
	require.True(t, harness.IsDefinite(c.Put(ctx, "a", "2")), "there was no connection")
}

// The nodes of this store tell each other nothing, so two of them are no register.
func TestRunWithDirectClients(t *testing.T) {
	testsize.Long(t)
	s := experiment.Default(&subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "direct", System: direct{}}}}, experiment.Program)
	s.Setting, s.Nemesis, s.Seed, s.Claims = "direct", "kill:one,pause:one", 1, []checkers.Claim{checkers.Linearizable}
	s.SetDuration(4 * time.Second)
	for nodes, want := range map[int]checkers.Verdict{1: checkers.Held, 2: checkers.Broken} {
		s.Nodes = nodes
		out, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.Empty(t, different)
		require.Equal(t, want, out.Verdict, "%d nodes", nodes)
	}
}
