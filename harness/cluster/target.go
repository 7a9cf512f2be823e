package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/location"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Target is the node on which a [Step] acts.
type Target struct {
	World harness.World
	Nodes driver.Cluster
	Node  int

	system    *system
	following bool
}

// TargetOf returns a node of a system that [New] has returned, for example to read the facts of a
// [harness.Invariant] with a [Step].
func TargetOf(s harness.System, w harness.World, node int) (Target, error) {
	described, ok := s.(interface {
		target(harness.World, int) (Target, error)
	})
	if !ok {
		return Target{}, fmt.Errorf("the system %s was not made by cluster.New", s.Name())
	}
	return described.target(w, node)
}

// At returns another node of the same cluster.
func (t Target) At(node int) Target {
	t.Node = node
	return t
}

// Following returns a target whose methods Query and HTTP follow redirects to the nodes of the cluster. It does not
// suit a request about the node itself, such as whether it leads.
func (t Target) Following() Target {
	t.following = true
	return t
}

// Query sends a request to the node through the driver; see [driver.Querier].
func (t Target) Query(ctx context.Context, request string) (string, error) {
	d, ok := t.system.spec.Driver.(driver.Querier)
	if !ok {
		return "", fmt.Errorf("the driver %s cannot send queries", t.system.info.Name)
	}
	if t.following {
		return t.followQuery(ctx, d, request)
	}
	return d.Query(ctx, t.Nodes, t.Node, request)
}

// Run runs a command inside the node, without a shell, and returns its output.
func (t Target) Run(ctx context.Context, argv ...string) (string, error) {
	w, ok := t.World.(harness.CommandRunner)
	if !ok {
		return "", fmt.Errorf("commands cannot run inside a node in %s: use a query, "+
			"or the docker or local world", label.World(t.World.Name()))
	}
	return w.RunCommand(ctx, t.Node, argv)
}

// Addr returns the host:port at which this process reaches one of the node's ports. Port 0 means the
// first.
func (t Target) Addr(port int) (string, error) {
	if port == 0 {
		return t.Nodes[t.Node].Addr, nil
	}
	if addr := t.World.(addressed).PortAddr(t.Node, port); addr != "" {
		return addr, nil
	}
	return "", fmt.Errorf("%d is not among the ports of the role %s", port, t.Nodes[t.Node].Role)
}

// Connect returns nil if the node accepts a connection on a port; see [Target.Addr].
func (t Target) Connect(ctx context.Context, port int) error {
	addr, err := t.Addr(port)
	if err != nil {
		return err
	}
	return t.Nodes[t.Node].Network.Accepts(ctx, addr)
}

// maxResponse bounds the body that [Target.HTTP] reads.
const maxResponse = 1 << 20

// HTTP sends a request to a port of the node, and returns the body of the response. A status
// other than 2xx is an error. Redirects are followed only after [Target.Following].
func (t Target) HTTP(ctx context.Context, port int, method, path, body string) (string, error) {
	addr, err := t.Addr(port)
	if err != nil {
		return "", err
	}
	if !strings.HasPrefix(path, "/") {
		return "", fmt.Errorf("the path %q does not begin with a slash", path)
	}

	for redirects := 0; ; redirects++ {
		response, text, err := t.exchange(ctx, method, "http://"+addr+path, body)
		if err != nil || response.StatusCode/100 == 2 {
			return text, err
		}

		failure := fmt.Errorf("%s %s: %s: %s", method, path, response.Status, textfmt.Clip(text, 200))
		to, redirected := location.Of(response)
		if !redirected || !t.following || redirects == location.MostRedirects {
			return text, failure
		}

		next, nextAddr, err := t.destination(to, addr)
		if err != nil {
			return text, fmt.Errorf("%w (not redirected, because %w)", failure, err)
		}
		if next.Node == t.Node && method != http.MethodGet && !keepsMethod(response.StatusCode) {
			return text, failure // The node may have done the work, and now refers to its result.
		}
		t, addr = next, nextAddr
		path = to.URI
	}
}

// exchange sends one request to the node, and reads the body of the response.
func (t Target) exchange(ctx context.Context, method, url, body string) (*http.Response, string, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, "", err
	}
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}

	transport := &http.Transport{DisableKeepAlives: true, DialContext: new(net.Dialer).DialContext}
	response, err := t.Nodes[t.Node].Network.HTTP(transport).RoundTrip(request)
	if err != nil {
		return nil, "", err
	}
	defer response.Body.Close()

	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	return response, string(text), err
}

const (
	// stopGrace is how long a node may take to shut down before it is killed.
	stopGrace = 10 * time.Second
	// stopLease is when the world restarts a node that an action stopped and never started.
	stopLease = harness.DefaultStartTimeout
)

// Stop shuts the node down, if it is running. The action that calls it must start the node again.
func (t Target) Stop(ctx context.Context) error {
	_, err := t.World.Terminate(ctx, t.Node, stopGrace, stopLease)
	if err != nil { // it may have been down already, or have exited meanwhile
		if s, statusErr := t.World.Status(ctx, t.Node); statusErr == nil && !s.Up {
			return t.World.Kill(ctx, t.Node, stopLease)
		}
	}
	return err
}

// Start starts a stopped node with one of its role's variants, or in the normal way if variant is
// empty. It does not wait until the node is ready.
func (t Target) Start(ctx context.Context, variant string) error {
	if variant == "" {
		return t.World.Start(ctx, t.Node)
	}
	w, ok := t.World.(harness.VariantStarter)
	if !ok {
		return errors.New("nodes cannot be started with a variant in " + label.World(t.World.Name()))
	}
	return w.StartVariant(ctx, t.Node, variant)
}

// Ready checks once whether the node is ready.
func (t Target) Ready(ctx context.Context) error { return t.system.NodeReady(ctx, t.World, t.Node) }
