//go:build !wasip1

package docker

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/docker/docker/api/types"
	"github.com/docker/docker/client"
	"github.com/testcontainers/testcontainers-go"
	tclog "github.com/testcontainers/testcontainers-go/log"
)

// engine is the container engine, seen through its two client libraries:
// testcontainers makes and starts containers, docker's own client does what
// testcontainers has no words for (attach, pause, kill, networks).
type engine struct {
	*client.Client
	containers *testcontainers.DockerProvider
	host       *url.URL // where the engine listens
	arch       string   // as Go names it
	desktop    bool     // the engine runs in Docker Desktop's virtual machine
	podman     bool
	self       ownContainer
	auth       func(ctx context.Context, ref string) (string, error) // see registryAuth
	hubPrefix  string                                                // replaces Docker Hub, if not empty
	agentImage string                                                // set before the first container is created

	publish, unguarded bool // see [Config]
}

// prepareEnv sets what testcontainers reads from the environment, once, before
// its first call. It returns the Docker context that it has selected, if any.
var prepareEnv = sync.OnceValues(func() (dockerContext, error) {
	// Testcontainers' own reaper would have to be pulled, and knows
	// neither leases nor rules. This package has a reaper.
	if _, set := os.LookupEnv("TESTCONTAINERS_RYUK_DISABLED"); !set {
		if err := os.Setenv("TESTCONTAINERS_RYUK_DISABLED", "true"); err != nil {
			return dockerContext{}, err
		}
	}
	if testcontainers.ReadConfig().Config.TestcontainersHost != "" {
		return dockerContext{}, nil // tc.host takes precedence
	}
	c, err := currentContext()
	if err != nil || c.host == "" {
		return c, err
	}
	return c, c.export()
})

// pingTimeout bounds how long an engine may take to answer that it is there.
const pingTimeout = 10 * time.Second

// connecting keeps concurrent starts from fighting over testcontainers' logger.
var connecting sync.Mutex

func connect(ctx context.Context) (*engine, error) {
	selected, err := prepareEnv()
	if err != nil {
		return nil, fmt.Errorf("docker: %w", err)
	}
	// Testcontainers quietly takes another engine if the one in DOCKER_HOST
	// does not answer. Faults must not go where nobody meant them to go.
	wanted := os.Getenv(client.EnvOverrideHost)
	fromContext := wanted != "" && wanted == selected.host
	if wanted != "" {
		cli, _, err := dial(ctx, wanted)
		if err != nil && fromContext {
			return nil, fmt.Errorf("docker: %w reachable at %s, which is the Docker context %q: %w\nStart that engine, or select a different one with `docker context use`, DOCKER_CONTEXT or DOCKER_HOST", ErrNoEngine, wanted, selected.name, err)
		} else if err != nil {
			return nil, noEngine(wanted, err)
		}
		cli.Close()
	}
	provider, err := findProvider(ctx)
	if err != nil {
		return nil, noEngine(wanted, err)
	}
	address := provider.Client().DaemonHost()
	// Testcontainers keeps the engine that it found first, which the program may have used already.
	if fromContext && address != wanted && !sameEngine(ctx, address, wanted) {
		return nil, fmt.Errorf("docker: the Docker context %q is %s, but testcontainers already uses %s in this process: set DOCKER_HOST", selected.name, wanted, address)
	}
	if !fromContext && wanted != "" && address != wanted {
		return nil, fmt.Errorf("docker: DOCKER_HOST is %s, but testcontainers is set to use %s: make ~/.testcontainers.properties and DOCKER_HOST agree", wanted, address)
	}
	host, err := client.ParseHostURL(address)
	if err != nil {
		return nil, noEngine(address, err)
	}
	cli, version, err := dial(ctx, address)
	if err != nil {
		return nil, noEngine(address, err)
	}
	if version.Os != "linux" {
		cli.Close()
		return nil, fmt.Errorf("docker: the engine at %s runs %s containers: switch it to Linux containers", address, version.Os)
	}
	e := &engine{
		Client: cli, containers: provider, host: host, arch: version.Arch, auth: registryAuth,
		desktop:   strings.Contains(version.Platform.Name, "Docker Desktop"),
		podman:    slices.ContainsFunc(version.Components, func(c types.ComponentVersion) bool { return c.Name == "Podman Engine" }),
		hubPrefix: testcontainers.ReadConfig().Config.HubImageNamePrefix,
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	e.self = e.findSelf(ctx, selfCandidates())
	return e, nil
}

// sameEngine reports whether two addresses lead to one engine.
func sameEngine(ctx context.Context, a, b string) bool {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	id := func(address string) string {
		cli, _, err := dial(ctx, address)
		if err != nil {
			return ""
		}
		defer cli.Close()
		info, _ := cli.Info(ctx) // no ID on failure
		return info.ID
	}
	first := id(a)
	return first != "" && first == id(b)
}

// findTimeout bounds the search for an engine, in which it is asked for all that it knows of itself.
const findTimeout = time.Minute

// findProvider is newProvider for an engine that may hang, for which testcontainers would wait for good.
func findProvider(ctx context.Context) (*testcontainers.DockerProvider, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, findTimeout, fmt.Errorf("the engine has not responded for %v and may need a restart", findTimeout))
	defer cancel()
	var provider *testcontainers.DockerProvider
	found := make(chan error, 1)
	go func() {
		var err error
		provider, err = newProvider()
		found <- err
	}()
	select {
	case err := <-found:
		return provider, err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// newProvider lets testcontainers find the engine, without its banner.
func newProvider() (*testcontainers.DockerProvider, error) {
	connecting.Lock()
	defer connecting.Unlock()
	before := tclog.Default()
	tclog.SetDefault(tclog.NewNoopLogger())
	defer tclog.SetDefault(before)
	return testcontainers.NewDockerProvider(testcontainers.WithLogger(tclog.NewNoopLogger()))
}

// dial makes a client for the engine at an address, and sees that it answers.
func dial(ctx context.Context, address string) (*client.Client, types.Version, error) {
	cli, err := client.NewClientWithOpts(client.FromEnv, client.WithHost(address), client.WithAPIVersionNegotiation())
	if err != nil {
		return nil, types.Version{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	version, err := cli.ServerVersion(ctx)
	if err != nil {
		cli.Close()
		return nil, types.Version{}, err
	}
	return cli, version, nil
}

func noEngine(address string, cause error) error {
	if address == "" {
		address = "the default addresses (DOCKER_HOST is not set)"
	}
	return fmt.Errorf("docker: %w reachable at %s: %w\n"+
		"Install Docker Engine (https://docs.docker.com/engine/install) and start it, check that this user can access its socket, "+
		"or set DOCKER_HOST to a remote engine. --world sim and, on Linux, --world local need no engine",
		ErrNoEngine, address, cause)
}

// socketPath is where the engine's machine has its socket, for mounting it into
// a container.
func (e *engine) socketPath() string {
	if path := os.Getenv("TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"); path != "" {
		return path
	}
	// On Linux the engine listens where we reach it, rootless ones in the
	// user's own directory. Anywhere else a virtual machine is between.
	if e.host.Scheme == "unix" && runtime.GOOS == "linux" && !e.desktop {
		return e.self.outside(e.host.Path + e.host.Host)
	}
	return "/var/run/docker.sock"
}

// http is a client for the engine's plain API, whatever host its requests name.
func (e *engine) http() *http.Client {
	dial := e.Dialer()
	return &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
	}}
}
