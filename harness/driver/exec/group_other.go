//go:build !unix && !windows

package exec

import "os/exec"

// A group is only the client itself, because this platform has no process groups.
type group struct{ cmd *exec.Cmd }

func (g *group) start() error { return g.cmd.Start() }

func (g *group) kill() error { return g.cmd.Process.Kill() }
