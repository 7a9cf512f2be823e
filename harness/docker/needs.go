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

// Mount makes a file or directory of the engine's host visible to a node.
type Mount struct {
	Source   string // absolute path on the engine's host; must exist
	Target   string // absolute path in the container, outside DataDir
	ReadOnly bool
}

// leastMemory is the lowest limit that Docker accepts, in bytes.
const leastMemory = 6 << 20

var capabilityName = regexp.MustCompile(`^[A-Z][A-Z_]+$`)

// Validate reports all errors in the mounts, devices, capabilities and limits.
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
		bad(!path.IsAbs(m.Source) || !path.IsAbs(target) || target == "/", "Mounts[%d] maps %q to %q: use absolute paths, and a target below /", i, m.Source, m.Target)
		bad(targets[target], "Mounts[%d] repeats the target %s", i, target)
		bad(c.DataDir != "" && strings.HasPrefix(target+"/", path.Clean(c.DataDir)+"/"), "Mounts[%d] is inside DataDir, where disk faults would miss it: use a different target", i)
		targets[target] = true
	}
	for i, d := range c.Devices {
		bad(!strings.HasPrefix(path.Clean(d), "/dev/"), "Devices[%d] is %q: use a path in /dev", i, d)
	}
	for i, name := range c.Capabilities {
		bad(!capabilityName.MatchString(name), "Capabilities[%d] is %q: use a name such as IPC_LOCK", i, name)
	}
	bad(c.CPUs != 0 && !(c.CPUs >= harness.MinShare && c.CPUs <= math.MaxInt16), "CPUs is %v: use at least %v, or 0 for no limit", c.CPUs, harness.MinShare)
	bad(c.Memory != 0 && c.Memory < leastMemory, "Memory is %d bytes: use at least 6 MiB, or 0 for no limit", c.Memory)
	return errors.Join(errs...)
}
