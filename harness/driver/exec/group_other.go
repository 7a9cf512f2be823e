//go:build !unix

package exec

import (
	"os"
	"os/exec"
)

// This platform has no process groups, so only the client itself is killed.

func ownGroup(*exec.Cmd) {}

func killGroup(leader *os.Process) error { return leader.Kill() }
