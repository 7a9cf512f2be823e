package enter

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// Bind makes a file, a device or a directory appear in the new root.
type Bind struct {
	Source, Target string
	ReadOnly       bool
	Shared         bool // what the program mounts there appears at the source
}

// Mount is one call of mount(2).
type Mount struct {
	Source, Target, Type string
	Flags                uintptr
	Options              string
}

// Cgroups is where control groups are mounted.
const Cgroups = "/sys/fs/cgroup"

const inert = unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC

// Proc is the /proc of the caller's process namespace, under a root.
func Proc(root string) Mount {
	return Mount{Type: "proc", Target: filepath.Join(root, "proc"), Flags: inert}
}

// MountAll mounts in order, and makes the targets that are missing.
func MountAll(mounts ...Mount) error {
	for _, m := range mounts {
		source := cmp.Or(m.Source, m.Type, "none")
		err := m.makeTarget()
		if err == nil {
			err = unix.Mount(source, m.Target, m.Type, m.Flags, m.Options)
		}
		if err != nil {
			return fmt.Errorf("mount %s on %s: %w", source, m.Target, err)
		}
	}
	return nil
}

func (m Mount) makeTarget() error {
	if _, err := os.Lstat(m.Target); err == nil {
		return nil
	}
	if info, err := os.Stat(m.Source); err == nil && !info.IsDir() {
		return errors.Join(os.MkdirAll(filepath.Dir(m.Target), 0o755), os.WriteFile(m.Target, nil, 0o644))
	}
	return os.MkdirAll(m.Target, 0o755)
}

// mount gives the new root what programs expect, and its binds.
func (p *Process) mount() error {
	if p.Nested {
		// pivot_root rejects a mount that was inherited from a more privileged namespace.
		if err := MountAll(Mount{Source: p.Root, Target: p.Root, Flags: unix.MS_BIND | unix.MS_REC}); err != nil {
			return err
		}
	} else {
		p.mountSysfs()
	}
	err := MountAll(Proc(p.Root),
		Mount{Type: "tmpfs", Target: p.Root + "/dev", Options: "mode=755"},
		Mount{Type: "tmpfs", Target: p.Root + "/dev/shm", Options: fmt.Sprint("size=", cmp.Or(p.ShmSize, 64<<20))})
	if err != nil {
		return err
	}
	for link, to := range map[string]string{"fd": "", "stdin": "/0", "stdout": "/1", "stderr": "/2"} {
		if err := os.Symlink("/proc/self/fd"+to, p.Root+"/dev/"+link); err != nil {
			return err
		}
	}
	binds := p.kernelSettings()
	for _, device := range []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"} {
		binds = append(binds, Bind{Source: device, Target: device})
	}
	binds = append(binds, p.Binds...)
	slices.SortStableFunc(binds, func(a, b Bind) int { return cmp.Compare(a.Target, b.Target) }) // or a parent would hide its child
	for _, b := range binds {
		if err := b.mount(p.Root); err != nil {
			return err
		}
	}
	return nil
}

// mountSysfs mounts the /sys of the calling thread's network namespace, unless it is already there.
func (p *Process) mountSysfs() {
	// A user namespace cannot mount sysfs if parts of the host's are masked. Few programs need it.
	_ = MountAll(Mount{Type: "sysfs", Target: p.Root + "/sys", Flags: inert | unix.MS_RDONLY},
		Mount{Type: "tmpfs", Target: p.Root + Cgroups})
}

// kernelSettings makes read-only what root could change in /proc without any capability. A
// server that tunes its kernel, or fences itself by a reboot, must not do so to the machine.
func (p *Process) kernelSettings() (binds []Bind) {
	for _, name := range []string{"sys", "sysrq-trigger", "irq", "bus", "fs", "acpi", "asound", "scsi"} {
		path := "/proc/" + name
		if _, err := os.Lstat(p.Root + path); err == nil {
			binds = append(binds, Bind{Source: p.Root + path, Target: path, ReadOnly: true})
		}
	}
	return binds
}

func (b Bind) mount(root string) error {
	target, err := rootfs.Join(root, b.Target) // an image's links, such as /var/run, lead to its own root
	if err != nil {
		return err
	}
	if err := MountAll(Mount{Source: b.Source, Target: target, Flags: unix.MS_BIND | unix.MS_REC}); err != nil {
		return err
	}
	var attr unix.MountAttr
	if !b.Shared {
		attr.Propagation = unix.MS_PRIVATE
	}
	if b.ReadOnly {
		attr.Attr_set = unix.MOUNT_ATTR_RDONLY
	}
	if err := unix.MountSetattr(unix.AT_FDCWD, target, unix.AT_RECURSIVE, &attr); err != nil {
		return fmt.Errorf("mount_setattr (Linux 5.12) on %s: %w", b.Target, err)
	}
	return nil
}

// pivot changes the root and detaches the old one; see the notes in pivot_root(2).
func (p *Process) pivot() error {
	old, err := os.Open("/")
	if err != nil {
		return err
	}
	defer old.Close()
	if err := unix.PivotRoot(p.Root, p.Root); err != nil {
		return os.NewSyscallError("pivot_root", err)
	}
	if err := old.Chdir(); err != nil {
		return err
	}
	// Otherwise the unmount would propagate to other namespaces.
	if err := MountAll(Mount{Target: ".", Flags: unix.MS_REC | unix.MS_SLAVE}); err != nil {
		return err
	}
	return errors.Join(os.NewSyscallError("umount", unix.Unmount(".", unix.MNT_DETACH)), os.Chdir("/"))
}
