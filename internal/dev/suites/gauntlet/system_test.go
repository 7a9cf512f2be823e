//go:build unix

package gauntlet

import (
	"context"
	"net/netip"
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
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/replica"
)

const serverPackage = "github.com/assay-chaos/assay/internal/dev/suites/gauntlet/server"

func newSubject(s script) *assay.Subject {
	if s.Failure.Type != "" {
		return newFaultySubject(s)
	}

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

func (system) Program() program.Program {
	return program.Program{Package: serverPackage, Dir: os.Getenv(sourceVariable)}
}

func (system) Image(ctx context.Context, arch string) (docker.Image, error) {
	binary, err := docker.GoBinary(ctx, serverPackage, arch)
	file := docker.File{Path: "/server", Mode: 0o755, Data: binary}
	return docker.Image{Files: []docker.File{file}, Entrypoint: []string{file.Path}}, err
}

func (system) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{Ports: []int{replica.Port}, DataDir: replica.DataDir}
	if node != replica.Primary {
		c.Cmd = []string{netip.AddrPortFrom(peers[replica.Primary].Addr, replica.Port).String()}
	}
	return c
}

func (system) Ready(ctx context.Context, addr string) error {
	_, err := replica.Call(ctx, addr, replica.Request{Op: replica.Inspect})
	return err
}

func (system) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := call(ctx, w, node, replica.Request{Op: replica.Inspect})
	return err
}

func (s system) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	s.director.connecting(w)
	return kv.New(client{director: s.director, world: w}), nil
}

func (s system) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	values, err := s.director.call(ctx, w, node, replica.Request{Op: replica.Inspect})
	if err != nil {
		return nil, err
	}
	replicas := make([]harness.Replica, len(keys))
	for i, key := range keys {
		kv.Held(&replicas[i], values[key])
	}
	return replicas, nil
}

func call(ctx context.Context, w harness.World, node int, q replica.Request) (replica.Values, error) {
	switch w := w.(type) {
	case *sim.World:
		answer, err := w.Call(ctx, node, q)
		values, _ := answer.(replica.Values)
		return values, err
	case *program.World:
		conn, err := w.Dial(ctx, w.Addr(node))
		if err != nil {
			return nil, err
		}
		return replica.Exchange(conn, q)
	}
	return replica.Call(ctx, harness.Addr(w, node), q)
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
	values, err := c.director.call(ctx, c.world, replica.Primary, replica.Request{Op: replica.Get, Key: key})
	return values[key], err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.director.call(ctx, c.world, replica.Primary, replica.Request{Op: replica.Put, Key: key, Value: value})
	return err
}

func (client) Close() error { return nil }
