//go:build chaos && nightly && cgroup2

package cgroup

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// This changes the root of the hierarchy, so it is for a machine of its own:
//
//	.ci/vm -t chaos,nightly,cgroup2 amd64 ./harness/internal/agent/internal/cgroup
func TestVersion2OfTheKernel(t *testing.T) {
	const root = "/sys/fs/cgroup"
	require.NoError(t, syscall.Mount("none", root, "cgroup2", 0, ""))
	require.NoError(t, os.WriteFile(root+"/cgroup.subtree_control", []byte("+cpu +memory"), 0))
	require.NoError(t, os.Mkdir(root+"/node", 0o755))
	dir, err := os.Open(root + "/node")
	require.NoError(t, err)
	defer dir.Close()
	node := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	node.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(dir.Fd())}
	require.NoError(t, node.Start())

	bite := func(to harness.Limit, original string, met func(harness.Pressure) bool) {
		g, err := Of(root, fmt.Sprintf("/proc/%d/cgroup", node.Process.Pid), to.Of)
		require.NoError(t, err)
		require.NoError(t, g.Try())
		l, err := g.Limit(to)
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			p, err := l.Pressure()
			return err == nil && met(p)
		}, time.Minute, 10*time.Millisecond, "%s", to)
		require.NoError(t, l.Lift())
		require.NoError(t, g.check(original))
	}
	bite(harness.Limit{Of: harness.CPU, Share: 0.01}, "max 100000", func(p harness.Pressure) bool { return p.Hits > 0 && p.Throttled > 0 })
	bite(harness.Limit{Of: harness.Memory, Share: 0.01}, "max", func(p harness.Pressure) bool { return p.OOMKills > 0 })
	require.ErrorContains(t, node.Wait(), "killed")
}
