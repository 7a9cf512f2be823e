//go:build unix

package exec

import (
	"os/exec"
	"syscall"
)

// A group is a client with its descendants, as a process group.
type group struct{ cmd *exec.Cmd }

func (g *group) start() error {
	g.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	endWithParent(g.cmd.SysProcAttr)
	return g.cmd.Start()
}

func (g *group) kill() error { return syscall.Kill(-g.cmd.Process.Pid, syscall.SIGKILL) }
