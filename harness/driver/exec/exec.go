// Package exec is the driver for a client in any language. The client is a program on the machine
// that runs assay, and exchanges JSON lines with it on standard input and output.
// docs/reference/exec-protocol.md defines the protocol.
//
// Each open client has its own process. When a client is closed, its process is kept for a minute and
// serves the next one, so a slow start is not repeated for every connection. A process that misses a
// deadline or violates the protocol is killed with its process group, and the outcome of its operation
// is unknown.
package exec

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// Driver holds the options. Command is required.
type Driver struct {
	// Command is the client program and its arguments. It runs without a shell, in the directory of the
	// subject file.
	Command []string `yaml:"command"`
	// Supports is the list of optional requests that the client implements. Every client implements hello,
	// open, close, get and put.
	Supports []string `yaml:"supports" enum:"delete,cas,txn,inspect,setup,ready,leader,version,query"`
	// Env is a set of variables to add to the client's environment.
	Env map[string]string `yaml:"env"`
	// SecretEnv is a second such set, for values that must not be saved.
	SecretEnv map[string]string `yaml:"secret-env"`
	// StartTimeout is how long a new process may take to answer hello, and to answer open. The default
	// is 20s.
	StartTimeout time.Duration `yaml:"start-timeout"`
	// Dir is the client's working directory. Empty means the current one.
	Dir string `yaml:"-"`
}

var optionalRequests = []string{"delete", "cas", "txn", "inspect", "setup", "ready", "leader", "version", "query"}

var _ interface {
	driver.Driver
	driver.Leader
	driver.Querier
	driver.Versioned
} = Driver{}

// Describe implements [driver.Driver].
func (d Driver) Describe() (driver.Info, error) {
	if err := d.check(); err != nil {
		return driver.Info{}, err
	}
	return driver.Info{
		Name: "exec, " + d.name(), Workloads: kvdriver.Workloads(d.supports("cas"), d.supports("txn")),
		CAS: d.supports("cas"), Deletes: d.supports("delete"), Inspects: d.supports("inspect"), Leads: d.supports("leader"),
		Secrets: slices.DeleteFunc(slices.Sorted(maps.Values(d.SecretEnv)), func(s string) bool { return s == "" }),
	}, nil
}

func (d Driver) check() error {
	switch {
	case len(d.Command) == 0 || d.Command[0] == "":
		return errors.New("exec driver: command is needed, as in [python3, client.py]")
	case d.StartTimeout < 0:
		return errors.New("exec driver: start-timeout must not be negative")
	}
	for _, op := range d.Supports {
		if !slices.Contains(optionalRequests, op) {
			return fmt.Errorf("exec driver: supports has %q: use %s", op, strings.Join(optionalRequests, ", "))
		}
	}
	return nil
}

func (d Driver) supports(op string) bool { return slices.Contains(d.Supports, op) }

func (d Driver) startTimeout() time.Duration { return cmp.Or(d.StartTimeout, 20*time.Second) }

// name identifies the client in messages. It omits the arguments, which may be secret.
func (d Driver) name() string { return filepath.Base(d.Command[0]) }

// environment returns the additional variables in a fixed order.
func (d Driver) environment() (env []string) {
	for _, vars := range []map[string]string{d.Env, d.SecretEnv} {
		for _, name := range slices.Sorted(maps.Keys(vars)) {
			env = append(env, name+"="+vars[name])
		}
	}
	return env
}
