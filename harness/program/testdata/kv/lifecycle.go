//go:build wasip1

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

// initialize is the node's Init. It needs the peer in its arguments to be up, and syncs nothing.
func initialize() error {
	for _, peer := range os.Args[2:] {
		conn, err := net.Dial("tcp", peer+":80")
		if err != nil {
			return err
		}
		conn.Close()
	}
	time.Sleep(time.Second)
	return errors.Join(os.WriteFile(file("initialized"), []byte(time.Now().String()), 0o644), os.WriteFile("/tmp/scratch", nil, 0o644))
}

// describe returns the value of a key that describes the process.
func describe(key string) (string, bool) {
	switch key {
	case "whoami":
		host, _ := os.Hostname()
		dir, _ := os.Getwd()
		return strings.TrimSpace(fmt.Sprintln(host, dir, os.Getenv("RELEASE"), os.Getenv("MODE"))), true
	case "scratch": // whether it existed
		_, err := os.Stat("/tmp/scratch")
		_ = os.WriteFile("/tmp/scratch", nil, 0o644)
		return fmt.Sprint(err == nil), true
	case "descriptors":
		for range 100 {
			f, err := os.Open("/etc/hosts")
			if err != nil {
				return err.Error(), true
			}
			defer f.Close()
		}
		return "plenty", true
	}
	return "", false
}

// operator is the system with all optional methods. It finds nodes by name.
type operator struct{ system }

type kv interface {
	Get(ctx context.Context, key string) (string, error)
	Put(ctx context.Context, key, value string) error
}

func (o operator) use(ctx context.Context, w harness.World, node int, f func(kv) error) error {
	c, err := o.Open(ctx, w, node)
	if err != nil {
		return err
	}
	defer c.Close()
	return f(c.(kv))
}

func (operator) Ready(context.Context, string) error { return errors.New("NodeReady is to be asked") }

func (o operator) NodeReady(ctx context.Context, w harness.World, node int) error {
	if os.Getenv("OPERATOR") == "commands" {
		_, err := w.(harness.CommandRunner).RunCommand(ctx, node, []string{"true"})
		return err
	}
	return o.system.Ready(ctx, fmt.Sprintf("n%d:80", node))
}

func (o operator) Setup(ctx context.Context, w harness.World) error {
	return o.use(ctx, w, 0, func(c kv) error { return c.Put(ctx, "schema", os.Getenv("OPERATOR")) })
}

func (o operator) Version(ctx context.Context, w harness.World, node int) (version string, err error) {
	err = o.use(ctx, w, node, func(c kv) error {
		version, err = c.Get(ctx, "whoami")
		return err
	})
	return version, err
}

func (operator) States() []string { return nil }

func (o operator) InState(ctx context.Context, w harness.World, node int, state string) (bool, error) {
	version, err := o.Version(ctx, w, node)
	return strings.HasSuffix(version, state), err
}

func (operator) Actions() []harness.Action { return nil }

// Act restarts a node, with the variant of that name if there is one.
func (operator) Act(ctx context.Context, world harness.World, name string, node int) (string, error) {
	w := world.(*docker.World)
	if !w.HasVariant(node, name) {
		err := w.Kill(ctx, node, time.Hour)
		status, statusErr := w.Status(ctx, node)
		return fmt.Sprint("up: ", status.Up), errors.Join(err, statusErr, w.Start(ctx, node))
	}
	ending, err := w.Terminate(ctx, node, time.Second, time.Hour)
	return ending.How, errors.Join(err, w.StartVariant(ctx, node, name))
}
