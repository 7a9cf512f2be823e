package agent

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// OpHeeds asks the host's agent whether a node would receive a signal: [HeedsArgs] → bool.
const OpHeeds = "heeds"

// HeedsArgs names a node's main process, as the engine's machine numbers it, and a signal of Linux.
type HeedsArgs struct {
	PID    int `json:"pid"`
	Signal int `json:"signal"`
}

// inits are the programs that run as process 1 and forward signals to their first child. Their own
// masks say nothing: a signal appears unblocked while sigtimedwait(2) waits for it.
var inits = []string{"tini", "docker-init", "dumb-init", "catatonit", "podman-init"}

// IsInit reports whether a program, given by its name or path, runs the server as its child.
func IsInit(program string) bool {
	name := path.Base(program)
	return slices.ContainsFunc(inits, func(init string) bool { return name == init || strings.HasPrefix(name, init+"-") })
}

// heeds reports whether a node's server has a handler for a signal, or blocks it in order to
// read it from a descriptor. The server is the main process or, if that is an init, its child.
func heeds(a HeedsArgs) (bool, error) {
	p, err := proctree.Find(a.PID)
	for err == nil {
		var status []byte
		if status, err = os.ReadFile(p.Path("status")); err != nil {
			break
		}
		name, mask, err := parseStatus(string(status))
		if err != nil {
			return false, fmt.Errorf("signals of process %d: %w", p.PID, err)
		}
		if IsInit(name) {
			if child, ok := p.OldestChild(); ok {
				p = child
				continue
			}
		}
		return a.Signal > 0 && mask>>(a.Signal-1)&1 != 0, nil
	}
	return false, fmt.Errorf("signals of process %d: %w", a.PID, err)
}

// parseStatus returns the name in a proc_pid_status(5), and the signals that are caught or blocked.
func parseStatus(status string) (name string, mask uint64, err error) {
	for line := range strings.Lines(status) {
		switch key, value, _ := strings.Cut(line, ":"); key {
		case "Name":
			name = strings.TrimSpace(value)
		case "SigCgt", "SigBlk":
			bits, err := strconv.ParseUint(strings.TrimSpace(value), 16, 64)
			if err != nil {
				return "", 0, err
			}
			mask |= bits
		}
	}
	return name, mask, nil
}
