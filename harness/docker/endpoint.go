//go:build !wasip1

package docker

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/docker/docker/client"
)

// dockerContext is a context of the docker command: a named engine.
type dockerContext struct {
	name, host string
	certs      string // directory of its TLS files; empty if it has none
	skipVerify bool
}

// currentContext returns the context that the docker command would use. It returns the zero
// value if that is the default context, which DOCKER_HOST implies.
func currentContext() (dockerContext, error) {
	if os.Getenv(client.EnvOverrideHost) != "" {
		return dockerContext{}, nil
	}
	dir := os.Getenv("DOCKER_CONFIG")
	if home, err := os.UserHomeDir(); dir == "" && err == nil {
		dir = filepath.Join(home, ".docker")
	}
	name := os.Getenv("DOCKER_CONTEXT")
	if name == "" && dir != "" {
		// The docker command also continues without a configuration that it cannot read.
		var config struct{ CurrentContext string }
		if text, err := os.ReadFile(filepath.Join(dir, "config.json")); err == nil && json.Unmarshal(text, &config) == nil {
			name = config.CurrentContext
		}
	}
	if cmp.Or(name, "default") == "default" {
		return dockerContext{}, nil
	}
	c, err := loadContext(dir, name)
	if err != nil {
		return dockerContext{}, fmt.Errorf("%w in the Docker context %q: %w; "+
			"select a different context with `docker context use`, DOCKER_CONTEXT or DOCKER_HOST",
			ErrNoEngine, name, err)
	}
	return c, nil
}

// loadContext reads a context from the configuration directory of the docker command.
func loadContext(dir, name string) (dockerContext, error) {
	id := fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	text, err := os.ReadFile(filepath.Join(dir, "contexts", "meta", id, "meta.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return dockerContext{}, errors.New("the context does not exist")
	} else if err != nil {
		return dockerContext{}, err
	}
	c, err := parseContext(text)
	c.name = name
	certs := filepath.Join(dir, "contexts", "tls", id, "docker")
	if _, err := os.Stat(certs); err == nil {
		c.certs = certs
	}
	return c, err
}

// parseContext decodes a context's meta.json.
func parseContext(text []byte) (dockerContext, error) {
	var meta struct {
		Endpoints struct {
			Docker struct {
				Host          string
				SkipTLSVerify bool
			}
		}
	}
	if err := json.Unmarshal(text, &meta); err != nil {
		return dockerContext{}, fmt.Errorf("meta.json: %w", err)
	}
	e := meta.Endpoints.Docker
	if strings.HasPrefix(e.Host, "ssh://") {
		return dockerContext{}, fmt.Errorf("%q is reached over SSH, which is not supported", e.Host)
	}
	if _, err := client.ParseHostURL(e.Host); err != nil {
		return dockerContext{}, fmt.Errorf("its address %q is not valid", e.Host)
	}
	return dockerContext{host: e.Host, skipVerify: e.SkipTLSVerify}, nil
}

// export puts the context into the environment, which is the only way to pass an address to
// testcontainers.
func (c dockerContext) export() error {
	verify := ""
	if c.certs != "" && !c.skipVerify {
		verify = "1"
	}
	return errors.Join(os.Setenv(client.EnvOverrideHost, c.host), os.Setenv(client.EnvOverrideCertPath, c.certs),
		os.Setenv(client.EnvTLSVerify, verify))
}

// defaultSockets returns the sockets of Docker, which testcontainers searches, and those of Podman.
func defaultSockets() (docker, podman []string) {
	userDir := cmp.Or(os.Getenv("XDG_RUNTIME_DIR"), fmt.Sprintf("/run/user/%d", os.Getuid()))
	docker = []string{"/var/run/docker.sock", userDir + "/docker.sock"}
	if home, err := os.UserHomeDir(); err == nil {
		docker = append(docker, home+"/.docker/run/docker.sock", home+"/.docker/desktop/docker.sock")
	}
	return docker, []string{userDir + "/podman/podman.sock", "/run/podman/podman.sock"}
}

// fallbackSocket returns the first of the fallbacks that exists, or "" if a preferred socket does.
func fallbackSocket(preferred, fallbacks []string) string {
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	i := slices.IndexFunc(fallbacks, exists)
	if i < 0 || slices.ContainsFunc(preferred, exists) {
		return ""
	}
	return fallbacks[i]
}
