package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor/enter"
)

// groups are the directories of control groups, by hierarchy.
type groups map[string]string

// The hierarchies: two of version 1, and that of version 2, which is also the freezer.
const (
	cpu     = "cpu"
	memory  = "memory"
	unified = ""
)

// parentGroups returns the groups in which this user can create groups: those of this process. In cgroup
// v2 a group with processes cannot delegate controllers, so its parent is used, as in runc.
func parentGroups() groups {
	mounts := map[string][]string{cpu: {cpu}, memory: {memory}, unified: {"", "unified"}}
	text, _ := os.ReadFile("/proc/self/cgroup") // a kernel may have none
	own := groups{}
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		for hierarchy := range strings.SplitSeq(fields[1], ",") {
			for _, mount := range mounts[hierarchy] {
				if dir := filepath.Join(enter.Cgroups, mount, fields[2]); writable(dir) {
					own[hierarchy] = dir
				}
			}
		}
	}
	if above := filepath.Dir(own[unified]); writable(above) && (delegates(above, cpu) || delegates(above, memory)) {
		own[unified] = above
	}
	return own
}

// makeGroups gives the container's next process the groups that this user may make.
func (c *container) makeGroups() error {
	c.groups = groups{}
	if !c.spec.Groups {
		return nil
	}
	for hierarchy, parent := range parentGroups() {
		dir := filepath.Join(parent, filepath.Base(c.super.dir)+"-"+c.name)
		// For removeRun, if this process is killed.
		if err := os.Symlink(dir, filepath.Join(c.super.dir, groupLink+hierarchy+"-"+c.name)); err != nil && !os.IsExist(err) {
			return err
		}
		if err := os.Mkdir(dir, 0o755); err == nil || os.IsExist(err) {
			c.groups[hierarchy] = dir
		}
	}
	return errors.Join(c.groups.limitCPU(c.spec.CPUs), c.groups.limitMemory(c.spec.Memory))
}

// canLimit returns an error if containers get no group with the controller, "cpu" or "memory".
func canLimit(controller string) error {
	if g := parentGroups(); g[controller] == "" && !delegates(g[unified], controller) {
		return fmt.Errorf("this user cannot create a control group with the controller %s: "+
			"run as root, or under systemd-run --user --scope where systemd delegates it", controller)
	}
	return nil
}

// delegates reports whether the groups below one of version 2 have a controller.
func delegates(dir, controller string) bool {
	text, _ := os.ReadFile(dir + "/cgroup.subtree_control") // none, if it cannot be read
	return slices.Contains(strings.Fields(string(text)), controller)
}

func writable(dir string) bool { return unix.Access(dir+"/cgroup.procs", unix.W_OK) == nil }

func (g groups) limitCPU(cpus float64) error {
	const period = 100_000 // µs, the kernel's default
	if cpus == 0 {
		return nil
	}
	return g.set(cpu, "cpu.cfs_quota_us", "cpu.max", int64(cpus*period))
}

func (g groups) limitMemory(bytes int64) error {
	if bytes == 0 {
		return nil
	}
	_ = g.set(memory, "memory.swappiness", "memory.swap.max", 0) // a kernel may have no swap
	return g.set(memory, "memory.limit_in_bytes", "memory.max", bytes)
}

// file returns the path of a controller's file, given its names in v1 and v2, or "" without a group.
func (g groups) file(controller, v1, v2 string) string {
	if dir, ok := g[controller]; ok {
		return filepath.Join(dir, v1)
	}
	if dir, ok := g[unified]; ok {
		return filepath.Join(dir, v2)
	}
	return ""
}

func (g groups) set(controller, v1, v2 string, to int64) error {
	if err := canLimit(controller); err != nil {
		return err
	}
	return os.WriteFile(g.file(controller, v1, v2), strconv.AppendInt(nil, to, 10), 0)
}

// tasks are the files through which a thread joins the groups of version 1.
func (g groups) tasks() (files []string) {
	for hierarchy, dir := range g {
		if hierarchy != unified {
			files = append(files, filepath.Join(dir, "tasks"))
		}
	}
	return files
}

// binds mount a process's groups, from which the Go and Java runtimes derive their limits.
func (g groups) binds() (binds []enter.Bind) {
	for hierarchy, dir := range g {
		if hierarchy != unified || len(g) == 1 {
			binds = append(binds, enter.Bind{Source: dir, Target: filepath.Join(enter.Cgroups, hierarchy), ReadOnly: true})
		}
	}
	return binds
}

// oomKilled reports whether the kernel has killed a process of the groups for want of memory.
func (g groups) oomKilled() bool {
	text, err := os.ReadFile(g.file(memory, "memory.oom_control", "memory.events"))
	return err == nil && !strings.Contains(string(text), "oom_kill 0\n")
}

// remove removes groups without processes. After a failure, removeRun retries and reports the error.
func (g groups) remove() {
	for _, dir := range g {
		_ = unix.Rmdir(dir)
	}
}

// freezer is the directory of a group of version 2.
type freezer string

func (f freezer) set(state string) error {
	return os.WriteFile(filepath.Join(string(f), "cgroup.freeze"), []byte(state), 0)
}

func (f freezer) Continue() error { return f.set("0") }

func (f freezer) Stop(ctx context.Context) error {
	if err := f.set("1"); err != nil {
		return err
	}
	for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
		if text, err := os.ReadFile(filepath.Join(string(f), "cgroup.events")); err != nil || strings.Contains(string(text), "frozen 1") {
			return err
		}
	}
	return fmt.Errorf("freeze: %w", ctx.Err())
}
