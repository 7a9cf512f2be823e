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
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Driver holds the options. Command is required.
type Driver struct {
	// Command is the client program and its arguments. It runs without a shell, in the directory of the
	// subject file.
	Command []string `yaml:"command"`
	// Supports is the list of optional requests and abilities that the client implements. The value kv stands
	// for get and put, and is implied unless native is set.
	Supports []string `yaml:"supports" enum:"kv,delete,cas,txn,inspect,setup,ready,leader,version,query,read-at,progress,watch-txn,watch-future,watch-coalescing,failover,fetch,siblings"`
	// Native is the list of workloads whose own operations the client implements, the default first.
	Native []string `yaml:"native" json:",omitempty" enum:"queue,stack,priority-queue,multiset,log,set,append,counter,unique-ids,watch"`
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

var optionalRequests = []string{
	"kv", "delete", "cas", "txn", "inspect", "setup", "ready", "leader", "version", "query",
	"read-at", "progress", "watch-txn", "watch-future", "watch-coalescing", "failover", "fetch", "siblings",
}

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
		Name: "exec, " + d.name(), Workloads: d.workloads(), Native: slices.Clone(d.Native),
		ClientsFailOver: d.supports("failover"), CAS: d.supports("cas"), Deletes: d.supports("delete"),
		Inspects: d.supports("inspect"), Leads: d.supports("leader"), WholeContexts: d.supports("siblings"),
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
	for _, name := range d.Native {
		if !slices.Contains(nativeWorkloads, name) {
			return fmt.Errorf("exec driver: native has %q: use %s", name, strings.Join(nativeWorkloads, ", "))
		}
	}
	if d.supports("siblings") && (d.supports("cas") || d.supports("txn") || len(d.Native) > 0) {
		return errors.New("exec driver: siblings excludes cas, txn and native: test those in another setting")
	}
	if !d.storesValues() && (d.supports("cas") || d.supports("txn")) {
		return errors.New("exec driver: cas and txn need get and put: add kv to supports")
	}
	return nil
}

// workloads returns the native workloads, and then those that are built on get and put.
func (d Driver) workloads() []string {
	if d.supports("siblings") {
		return []string{"siblings"}
	}
	all := d.Native
	if d.storesValues() {
		all = slices.Concat(all, kvdriver.Workloads(d.supports("cas"), d.supports("txn")))
	}
	return xslices.AppendNew([]string(nil), all...)
}

// storesValues reports whether the client implements get and put.
func (d Driver) storesValues() bool { return len(d.Native) == 0 || d.supports("kv") }

func (d Driver) readOp() string {
	if d.supports("fetch") || d.supports("siblings") {
		return "fetch"
	}
	return "get"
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
