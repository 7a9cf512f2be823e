package docker_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
)

// redis runs independent Redis servers.
type redis struct{}

func (redis) Name() string { return "redis" }

func (redis) Image(context.Context, string) (docker.Image, error) {
	return docker.Image{Ref: "redis:7"}, nil
}

func (redis) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: []string{"--appendonly", "yes"}, Ports: []int{6379}, DataDir: "/data"}
}

func (redis) Ready(ctx context.Context, addr string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	fmt.Fprint(conn, "PING\r\n")
	_, err = fmt.Fscanf(conn, "+PONG")
	return err
}

// Open and Inspect are needed only to run a workload.
func (redis) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errors.ErrUnsupported
}

func (redis) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// This example starts two containers, cuts one direction between them, and probes both
// directions. It needs a container engine, so go test only compiles it.
func ExampleStart() {
	ctx := context.Background()
	w, err := docker.Start(ctx, docker.Config{System: redis{}, Nodes: 2})
	if err != nil {
		log.Fatal(err)
	}
	defer w.Close(ctx)

	links := []harness.Link{{From: 0, To: 1}, {From: 1, To: 0}}
	if err := w.Cut(ctx, "one-way", links[:1], time.Minute); err != nil {
		log.Print(err)
		return
	}
	fmt.Println(w.Probe(ctx, links))
}
