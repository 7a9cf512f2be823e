package program_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
)

// server is an ordinary Go HTTP server that stores keys in files. It implements [program.Direct].
type server struct{}

func (server) Name() string             { return "server" }
func (server) Program() program.Program { return program.Program{Package: "./testdata/kv"} }

func (server) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data"}
}

func (server) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := request(ctx, w, node, http.MethodGet, "")
	return err
}

// Serves replaces Ready. Open and Inspect are needed only to run a workload.
func (server) Ready(context.Context, string) error { return errors.ErrUnsupported }

func (server) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errors.ErrUnsupported
}

func (server) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// request reads or writes one key over the simulated network.
func request(ctx context.Context, w *program.World, node int, method, value string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+w.Addr(node)+"/kv/greeting", strings.NewReader(value))
	if err != nil {
		return "", err
	}
	resp, err := w.RoundTrip(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err
}

// This example writes a key, kills the server, and reads the key after the restart.
func ExampleStart() {
	ctx := context.Background()
	w, err := program.Start(ctx, program.Config{System: server{}, Nodes: 1, Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer w.Close(ctx)

	var value string
	err = w.Await(ctx, func(ctx context.Context) error {
		if _, err := request(ctx, w, 0, http.MethodPut, "hello"); err != nil {
			return err
		}
		// The node restarts when the lease of one second expires.
		if err := w.Kill(ctx, 0, time.Second); err != nil {
			return err
		}
		if err := w.Sleep(ctx, 2*time.Second); err != nil {
			return err
		}
		value, err = request(ctx, w, 0, http.MethodGet, "")
		return err
	})
	fmt.Println(value, err) // hello <nil>
}
