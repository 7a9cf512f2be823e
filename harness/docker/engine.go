//go:build !wasip1

package docker

import (
	"context"
	"errors"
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

	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

// engine implements [backend.Daemon] with two client libraries. Testcontainers creates and starts
// containers, and Docker's client does the rest.
type engine struct {
	*client.Client
	containers     *testcontainers.DockerProvider
	host           *url.URL // where the engine listens
	arch           string   // as Go names it
	desktop        bool     // the engine runs in Docker Desktop's virtual machine
	podman         bool
	rootlessPodman bool
	self           ownContainer
	auth           func(ctx context.Context, ref string) (string, error) // see registryAuth
	hubPrefix      string                                                // replaces Docker Hub, if not empty
	agentImage     string                                                // set before the first container is created

	publish, unguarded bool // see [Config]
}

// prepareEnv sets what testcontainers reads from the environment, once, before
// its first call. It returns the Docker context that it has selected, if any.
var prepareEnv = sync.OnceValues(func() (dockerContext, error) {
	if testcontainers.ReadConfig().Config.TestcontainersHost != "" {
		return dockerContext{}, nil // tc.host takes precedence
	}
	c, err := currentContext()
	if err != nil {
		return c, err
	}
	if c.host != "" {
		return c, c.export()
	}
	if os.Getenv(client.EnvOverrideHost) != "" || testcontainers.ReadConfig().Config.Host != "" {
		return c, nil
	}
	if socket := fallbackSocket(defaultSockets()); socket != "" {
		return c, os.Setenv(client.EnvOverrideHost, "unix://"+socket)
	}
	return c, nil
})

// pingTimeout bounds a simple query of the engine.
const pingTimeout = 10 * time.Second

// connecting guards testcontainers' global logger.
var connecting sync.Mutex

func connect(ctx context.Context) (*engine, error) {
	selected, err := prepareEnv()
	if err != nil {
		return nil, fmt.Errorf("docker: %w", err)
	}
	// Testcontainers silently falls back to another engine if DOCKER_HOST does not respond. Faults must
	// not reach an engine that the user did not select.
	wanted := os.Getenv(client.EnvOverrideHost)
	fromContext := wanted != "" && wanted == selected.host
	if wanted != "" {
		cli, _, err := dial(ctx, wanted)
		if err != nil && fromContext {
			return nil, fmt.Errorf("docker: %w reachable at %s, which is the Docker context %q: "+
				"%w\nStart that engine, or select a different one with `docker context use`, "+
				"DOCKER_CONTEXT or DOCKER_HOST", ErrNoEngine, wanted, selected.name, err)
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
		return nil, fmt.Errorf("docker: the Docker context %q is %s, "+
			"but testcontainers already uses %s in this process: set DOCKER_HOST", selected.name, wanted, address)
	}
	if !fromContext && wanted != "" && address != wanted {
		return nil, fmt.Errorf("docker: DOCKER_HOST is %s, but testcontainers is set to use %s: "+
			"make ~/.testcontainers.properties and DOCKER_HOST agree", wanted, address)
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
		return nil, fmt.Errorf("docker: the engine at %s runs %s containers: switch it to Linux containers",
			address, version.Os)
	}
	provider.SetClient(requestClient{provider.Client()})
	e := &engine{
		Client: cli, containers: provider, host: host, arch: version.Arch, auth: registryAuth,
		desktop:   strings.Contains(version.Platform.Name, "Docker Desktop"),
		podman:    slices.ContainsFunc(version.Components, func(c types.ComponentVersion) bool { return c.Name == "Podman Engine" }),
		hubPrefix: testcontainers.ReadConfig().Config.HubImageNamePrefix,
	}
	if e.podman {
		e.rootlessPodman, err = e.isRootless(ctx)
		if err != nil {
			cli.Close()
			return nil, noEngine(address, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	e.self = e.findSelf(ctx, selfCandidates())
	return e, nil
}

func (e *engine) isRootless(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	info, err := e.Info(ctx)
	return slices.Contains(info.SecurityOptions, "name=rootless"), err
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

// findTimeout bounds the search for an engine, which includes the slow info request.
const findTimeout = time.Minute

// findProvider adds a timeout to newProvider, which would wait forever for an engine that hangs.
func findProvider(ctx context.Context) (*testcontainers.DockerProvider, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, findTimeout,
		fmt.Errorf("the engine has not responded for %v and may need a restart", findTimeout))
	defer cancel()

	provider, err := ctxwait.Run(ctx, newProvider)
	if err != nil && errors.Is(err, ctx.Err()) {
		return nil, context.Cause(ctx)
	}
	return provider, err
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

// dial creates a client for the engine at an address, and checks that the engine responds.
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

// noEngine returns an [ErrNoEngine] with the remedy for its cause. The address is empty if none was selected.
func noEngine(address string, cause error) error {
	remedy := "Start that engine, or correct DOCKER_HOST"
	if address == "" {
		address = "the default addresses (DOCKER_HOST is not set)"
		remedy = "Start Docker Engine (https://docs.docker.com/engine/install) or Podman's socket " +
			"(`systemctl --user start podman.socket`), or set DOCKER_HOST"
	}
	if strings.Contains(cause.Error(), "permission denied") { // not every client library wraps the error
		remedy = "This user may not use the engine's socket: join its group (`sudo usermod -aG docker $USER`) " +
			"and log in again, or set DOCKER_HOST to a rootless engine"
	}
	return fmt.Errorf("docker: %w reachable at %s: %w\n%s. On Linux, --world local needs no engine",
		ErrNoEngine, address, cause, remedy)
}

// socketPath is where the engine's machine has its socket, for mounting it into
// a container.
func (e *engine) socketPath() string {
	if path := os.Getenv("TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"); path != "" {
		return path
	}
	// On Linux the engine's host uses the same path, also for a rootless engine. Elsewhere the engine runs
	// in a virtual machine.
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
