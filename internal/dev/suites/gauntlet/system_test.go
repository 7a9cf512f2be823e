//go:build unix

package gauntlet

import (
	"cmp"
	"context"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

const serverPackage = "github.com/assay-chaos/assay/internal/dev/suites/gauntlet/server"

// newDirectedSubject returns the store whose clients follow a script.
func newDirectedSubject(s script) *assay.Subject {
	promises := []assay.Promise{{Claim: checkers.Linearizable, Except: s.Except}, {Claim: checkers.NoLostWrites},
		{Claim: checkers.Converges}, {Claim: checkers.Recovers}}
	if s.Except != "" { // Stale reads must break no other promise.
		promises = slices.Delete(promises, 1, 2)
	}
	d := &director{script: s, runs: map[harness.World]runStart{}}
	return &assay.Subject{Name: "gauntlet", Settings: []assay.Setting{{
		Name: "only", System: system{d}, Promises: promises, Unfelt: "disk",
		Nodes: 2, Rate: 150, Duration: s.duration(), RecoverWithin: 2 * s.duration(),
	}}}
}

// system is the store in all four worlds. Its clients always run in the harness's process.
type system struct{ director *director }

func (system) Name() string { return "gauntlet" }

// ClientsFailOver declares that every client uses the primary, whichever node it was opened for.
func (system) ClientsFailOver() bool { return true }

func (system) Boot(h sim.Host) (sim.Node, error) { return boot(h) }

func (system) Program() program.Program {
	return program.Program{Package: serverPackage, Dir: os.Getenv(sourceVariable)}
}

func (system) Image(ctx context.Context, arch string) (docker.Image, error) {
	binary, err := docker.GoBinary(ctx, serverPackage, arch)
	file := docker.File{Path: "/server", Mode: 0o755, Data: binary}
	return docker.Image{Files: []docker.File{file}, Entrypoint: []string{file.Path}}, err
}

// Container has the port for peers, because only those messages can carry a symptom.
func (system) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{Ports: []int{store.PeerPort}, DataDir: store.DataDir}
	if node != store.Primary {
		c.Cmd = []string{peers[store.Primary].Addr.String()}
	}
	return c
}

func (system) Ready(ctx context.Context, addr string) error {
	_, err := store.Call(ctx, addr, store.Message{Kind: store.Inspect})
	return err
}

func (system) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := call(ctx, w, node, store.Message{Kind: store.Inspect})
	return err
}

func (s system) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	s.director.connecting(w)
	return kv.New(client{director: s.director, world: w}), nil
}

func (s system) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	m := store.Message{Kind: store.Inspect}
	for _, key := range keys {
		m.Steps = append(m.Steps, store.Step{Op: "read", Key: key})
	}

	answer, err := s.director.call(ctx, w, node, m)
	if err != nil {
		return nil, err
	}

	replicas := make([]harness.Replica, len(keys))
	for i, result := range answer {
		kv.HeldFor(&replicas[i], keys[i], textOf(result))
	}
	return replicas, nil
}

func call(ctx context.Context, w harness.World, node int, m store.Message) (store.Reply, error) {
	switch w := w.(type) {
	case *sim.World:
		return callMachine(ctx, w, node, m, func() {})
	case *program.World:
		conn, err := w.Dial(ctx, w.Addr(node))
		if err != nil {
			return store.Reply{}, err
		}
		return store.Exchange(conn, m)
	}
	return store.Call(ctx, harness.Addr(w, node), m)
}

type client struct {
	kv.Store // Registers need no further methods.
	director *director
	world    harness.World
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	// Without a delay, too few operations overlap at this low rate.
	if err := c.world.Sleep(ctx, 10*time.Millisecond); err != nil {
		return "", err
	}

	answer, err := c.perform(ctx, store.Step{Op: "read", Key: key})
	if err != nil {
		return "", err
	}
	return textOf(answer[0]), nil
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.perform(ctx, store.Step{Op: "write", Key: key, Args: store.State{url.QueryEscape(value)}})
	return err
}

func (c client) perform(ctx context.Context, step store.Step) (store.Answer, error) {
	m := store.Message{Request: store.Request{Steps: []store.Step{step}}}
	return c.director.call(ctx, c.world, store.Primary, m)
}

func (client) Close() error { return nil }

// textOf returns the value of a register, or "" if it has none.
func textOf(r store.Result) string {
	if len(r.Values) == 0 {
		return ""
	}

	text, _ := url.QueryUnescape(r.Values[0]) // Put has escaped it.
	return cmp.Or(text, kv.EmptyValue)
}
