package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// groups are the directories of control groups, by hierarchy.
type groups map[string]string

// The hierarchies: two of version 1, and that of version 2. There a group below one that has
// processes gets no controllers, and serves as a freezer only.
const (
	cpu     = "cpu"
	memory  = "memory"
	unified = ""
)

// ownGroups returns those of this process. All that a run makes are below them, so that it
// stays within the limits of whoever has started it.
func ownGroups() groups {
	const root = "/sys/fs/cgroup"
	mounts := map[string][]string{cpu: {cpu}, memory: {memory}, unified: {"", "unified"}}
	text, _ := os.ReadFile("/proc/self/cgroup") // a kernel may have none
	own := groups{}
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		for hierarchy := range strings.SplitSeq(fields[1], ",") {
			for _, mount := range mounts[hierarchy] {
				if dir := filepath.Join(root, mount, fields[2]); unix.Access(filepath.Join(dir, "cgroup.procs"), unix.W_OK) == nil {
					own[hierarchy] = dir
				}
			}
		}
	}
	return own
}

// makeGroups gives the container's next process the groups that this user may make.
func (c *container) makeGroups() error {
	c.groups = groups{}
	if !c.spec.Groups {
		return nil
	}
	for hierarchy, parent := range ownGroups() {
		dir := filepath.Join(parent, filepath.Base(c.super.dir)+"-"+c.name)
		// For removeRun, if this process is killed.
		if err := os.Symlink(dir, filepath.Join(c.super.dir, groupLink+hierarchy+"-"+c.name)); err != nil && !os.IsExist(err) {
			return err
		}
		if err := os.Mkdir(dir, 0o755); err == nil || os.IsExist(err) {
			c.groups[hierarchy] = dir
		}
	}
	const period = 100_000 // µs, the kernel's default
	return errors.Join(
		c.groups.limit(cpu, "cpu.cfs_quota_us", int64(c.spec.CPUs*period)),
		c.groups.limit(memory, "memory.limit_in_bytes", c.spec.Memory))
}

// ErrNoLimits is why a container has no control group that can limit it.
var ErrNoLimits = errors.New("without an engine, limits of CPU and memory need root and control groups of version 1")

// CanLimit reports whether containers get a group with a controller, "cpu" or "memory".
func CanLimit(controller string) bool { return ownGroups()[controller] != "" }

// limit sets a limit, unless it is zero.
func (g groups) limit(hierarchy, file string, to int64) error {
	switch {
	case to == 0:
		return nil
	case g[hierarchy] == "":
		return ErrNoLimits
	}
	return os.WriteFile(filepath.Join(g[hierarchy], file), strconv.AppendInt(nil, to, 10), 0)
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

// oomKilled reports whether the kernel has killed a process of the groups for want of memory.
func (g groups) oomKilled() bool {
	text, err := os.ReadFile(g[memory] + "/memory.oom_control")
	return err == nil && !strings.Contains(string(text), "oom_kill 0\n")
}

// remove is for groups without processes. What fails, removeRun tries again and reports.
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
