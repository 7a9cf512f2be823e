package watched

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

const password = "hunter-two"

// store is a simulated system whose nodes share nothing. Each logs its starts, which it counts on disk.
type store struct {
	silent int // the nodes below it log nothing
	filler int // the bytes that each start logs after its first line
}

type node struct {
	host   sim.Host
	starts int
	data   map[string]string
}

func (store) Name() string { return "watched" }

func (s store) Boot(h sim.Host) (sim.Node, error) {
	h.Disk().Append("starts", []byte{1})
	n := &node{host: h, starts: int(h.Disk().Size("starts")), data: map[string]string{}}
	if h.ID() < s.silent {
		return n, nil
	}
	h.Logf("start %d with %s", n.starts, password)
	for range s.filler / 1000 {
		h.Logf("%s", strings.Repeat("x", 1000))
	}
	return n, nil
}

func (n *node) Request(id uint64, req any) {
	if q := req.([]string); len(q) == 2 {
		n.data[q[0]] = q[1]
	}
	n.host.Reply(id, n.data[req.([]string)[0]])
}

func (*node) Receive(int, any) {}
func (*node) Wake()            {}
func (*node) Synced(uint64)    {}

func (store) Open(_ context.Context, w harness.World, to int) (harness.Client, error) {
	return kv.New(client{w.(*sim.World), to}), nil
}

func (store) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type client struct {
	world *sim.World
	node  int
}

func (c client) ask(ctx context.Context, words ...string) (string, error) {
	reply, err := c.world.Call(ctx, c.node, words)
	text, _ := reply.(string)
	return text, err
}

func (c client) Get(ctx context.Context, key string) (string, error) { return c.ask(ctx, key) }
func (c client) Delete(ctx context.Context, key string) error        { return c.Put(ctx, key, "") }
func (client) Close() error                                          { return nil }

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.ask(ctx, key, value)
	return err
}

func (client) Swap(context.Context, string, string, string) (bool, string, error) {
	return false, "", harness.Definite(errors.ErrUnsupported)
}

// readStarts reports how often a node has started, which differs between nodes after a restart.
func readStarts(_ context.Context, w harness.World, at int) (harness.Facts, error) {
	return harness.Facts{"starts": strconv.Itoa(w.(*sim.World).Node(at).(*node).starts)}, nil
}

// subjectOf completes a setting that promises only to recover.
func subjectOf(t *testing.T, set subject.Setting) *subject.Subject {
	if set.Name, set.Promises = "only", []subject.Promise{{Claim: checkers.Recovers}}; set.System == nil {
		set.System = store{}
	}
	s := &subject.Subject{Name: "watched", Settings: []subject.Setting{set}, Secrets: []string{password}}
	require.NoError(t, s.Validate())
	return s
}

func specOf(t *testing.T, set subject.Setting, faults string) experiment.Spec {
	s := experiment.Default(subjectOf(t, set), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = "only", faults, 1
	s.SetDuration(4 * time.Second)
	return s
}

// execute runs a spec, and requires that its run directory gives the same results when it is checked again.
func execute(t *testing.T, s experiment.Spec) *trial.Outcome {
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	saved, err := results.Load(dir.Path())
	require.NoError(t, err)
	again := checkers.Judge(saved.Input(), saved.Test.Claims, checkers.Budget{}, s.Judging())
	for _, c := range s.Watched() {
		require.Equal(t, out.Result(c), checkers.ResultOf(again, c))
	}
	return out
}

// unwrapped returns a report as one line.
func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }
