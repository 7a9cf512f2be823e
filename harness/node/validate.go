package node

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// leastMemory is the lowest limit that Docker accepts, in bytes.
const leastMemory = 6 << 20

// ulimitNames are the resource limits that Docker accepts.
var ulimitNames = strings.Fields(
	"core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack")

var capabilityName = regexp.MustCompile(`^[A-Z][A-Z_]+$`)

// hostname also admits underscores, which the names of Compose services may contain.
var hostname = regexp.MustCompile(`^\w([\w-]*\w)?(\.\w([\w-]*\w)?)*$`)

func validHostname(name string) bool {
	numeric := strings.Trim(name, "0123456789.") == "" // a resolver would read it as an address
	return len(name) <= 63 && hostname.MatchString(name) && !numeric && !strings.EqualFold(name, "localhost")
}

// Validate reports all errors that do not depend on the other nodes.
func (c Container) Validate() error {
	errs := []error{c.validateData()}
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	targets := map[string]bool{}
	for i, m := range c.Mounts {
		target := path.Clean(m.Target)
		bad(!path.IsAbs(m.Source) || !path.IsAbs(target) || target == "/", "Mounts[%d] maps %q to %q: "+
			"use absolute paths, and a target below /", i, m.Source, m.Target)
		bad(targets[target], "Mounts[%d] repeats the target %s", i, target)
		bad(rootfs.Within(target, c.DataDirs()...), "Mounts[%d] is inside DataDir, where disk faults would miss it: "+
			"use a different target", i)
		targets[target] = true
	}
	for _, d := range c.Devices {
		bad(!strings.HasPrefix(path.Clean(d), "/dev/"), "devices has %q: use a path in /dev", d)
	}
	for _, name := range c.Capabilities {
		bad(!capabilityName.MatchString(name), "capabilities has %q: use a name such as IPC_LOCK", name)
	}
	bad(c.CPUs != 0 && !(c.CPUs >= harness.MinShare && c.CPUs <= math.MaxInt16), "cpus is %v: use at least %v, "+
		"or 0 for no limit", c.CPUs, harness.MinShare)
	bad(c.Memory != 0 && c.Memory < leastMemory, "memory is %d bytes: use at least 6 MiB, or 0 for no limit", c.Memory)
	bad(c.Hostname != "" && !validHostname(c.Hostname), "hostname is %q: use a name such as db-1, "+
		"of at most 63 characters, other than localhost", c.Hostname)
	for _, alias := range c.Aliases {
		bad(!validHostname(alias), "aliases has %q: use a name such as db-1, of at most 63 characters, "+
			"other than localhost", alias)
	}
	bad(len(c.Init) > 0 && c.Init[0] == "", "init begins with an empty string")
	_, unnamed := c.Variants[""]
	bad(unnamed, "variants has an empty name")
	bad(c.ShmSize < 0, "shm-size is %d bytes: use a positive size, or 0 for the default", c.ShmSize)
	bad(c.WorkDir != "" && !path.IsAbs(c.WorkDir), "workdir is %q: use an absolute path", c.WorkDir)
	for _, name := range slices.Sorted(maps.Keys(c.Ulimits)) {
		u := c.Ulimits[name]
		bad(!slices.Contains(ulimitNames, name), "ulimits has the unknown name %q: "+
			"use a name such as nofile, nproc or memlock", name)
		bad(min(u.Soft, u.Hard) < -1 || uint64(u.Soft) > uint64(u.Hard), "the ulimit %q has the soft limit %d and "+
			"the hard limit %d: use a soft limit from 0 to the hard limit; -1 means unlimited", name, u.Soft, u.Hard)
	}
	return errors.Join(errs...)
}
