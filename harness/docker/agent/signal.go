package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// OpHeeds asks the host's agent whether a process would take SIGTERM: its number on the
// engine's machine → bool.
const OpHeeds = "heeds"

// heedsTerm reports whether a process has a handler for SIGTERM, or blocks it as those do
// that read signals from a descriptor.
func heedsTerm(proc string, pid int) (bool, error) {
	const sigterm = 1 << (15 - 1)
	status, err := os.ReadFile(filepath.Join(proc, strconv.Itoa(pid), "status"))
	if err != nil {
		return false, fmt.Errorf("signals of process %d: %w", pid, err)
	}
	var heeded uint64
	for line := range strings.Lines(string(status)) {
		if name, value, _ := strings.Cut(line, ":"); name == "SigCgt" || name == "SigBlk" {
			mask, err := strconv.ParseUint(strings.TrimSpace(value), 16, 64)
			if err != nil {
				return false, fmt.Errorf("signals of process %d: %w", pid, err)
			}
			heeded |= mask
		}
	}
	return heeded&sigterm != 0, nil
}
