package docker

import (
	"errors"
	"fmt"
	"math"
	"path"
	"regexp"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

// Mount shows a node a file or a directory of the engine's machine.
type Mount struct {
	Source   string // absolute, on the engine's machine; it must exist
	Target   string // absolute, for the node; outside of its DataDir
	ReadOnly bool
}

// leastMemory is the lowest limit that Docker accepts, in bytes.
const leastMemory = 6 << 20

var capabilityName = regexp.MustCompile(`^[A-Z][A-Z_]+$`)

// Validate says everything that is wrong with the mounts, devices, capabilities and limits.
func (c Container) Validate() error {
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	targets := map[string]bool{}
	for i, m := range c.Mounts {
		target := path.Clean(m.Target)
		bad(!path.IsAbs(m.Source) || !path.IsAbs(target) || target == "/", "Mounts[%d] is from %q to %q: want absolute paths, and a target below /", i, m.Source, m.Target)
		bad(targets[target], "Mounts[%d] is at %s again", i, target)
		bad(c.DataDir != "" && strings.HasPrefix(target+"/", path.Clean(c.DataDir)+"/"), "Mounts[%d] is in DataDir, where faults of the disk would miss it: take another target", i)
		targets[target] = true
	}
	for i, d := range c.Devices {
		bad(!strings.HasPrefix(path.Clean(d), "/dev/"), "Devices[%d] is %q: want a path in /dev", i, d)
	}
	for i, name := range c.Capabilities {
		bad(!capabilityName.MatchString(name), "Capabilities[%d] is %q: want a name such as IPC_LOCK", i, name)
	}
	bad(c.CPUs != 0 && !(c.CPUs >= harness.MinShare && c.CPUs <= math.MaxInt16), "CPUs is %v: want a number of processors from %v on, or 0 for no limit", c.CPUs, harness.MinShare)
	bad(c.Memory != 0 && c.Memory < leastMemory, "Memory is %d bytes: want 6 MiB or more, or 0 for no limit", c.Memory)
	return errors.Join(errs...)
}
