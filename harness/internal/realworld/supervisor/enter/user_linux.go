package enter

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/moby/sys/user"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// setupCaps are what a process in a nested user namespace needs until it executes its program.
var setupCaps = []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT, unix.CAP_SETPCAP, unix.CAP_DAC_OVERRIDE}

// unmappedUser returns the process's user if the caller's user namespace lacks its IDs, and otherwise nil.
func (p *Process) unmappedUser() (*user.ExecUser, error) {
	if p.User == "" {
		return nil, nil
	}
	passwd, passwdErr := p.outsidePath("/etc/passwd")
	group, groupErr := p.outsidePath("/etc/group")
	if err := errors.Join(passwdErr, groupErr); err != nil {
		return nil, err
	}
	u, err := user.GetExecUserPath(p.User, nil, passwd, group)
	if err != nil {
		return nil, err
	}
	if isMapped(u.Uid, "/proc/self/uid_map") && isMapped(u.Gid, "/proc/self/gid_map") {
		return nil, nil
	}
	return u, nil
}

// outsidePath returns where the caller finds a file of the process.
func (p *Process) outsidePath(name string) (string, error) {
	for _, b := range p.Binds {
		if b.Target == name {
			return b.Source, nil
		}
	}
	for _, b := range p.Binds {
		if rest, below := strings.CutPrefix(name, b.Target+"/"); below {
			return rootfs.Join(b.Source, "/"+rest)
		}
	}
	return rootfs.Join(p.Root, name)
}

func isMapped(id int, mapFile string) bool {
	ranges, err := user.ParseIDMapFile(mapFile)
	if err != nil {
		return true // a kernel without user namespaces has every ID
	}
	return slices.ContainsFunc(ranges, func(r user.IDMap) bool { return r.ID <= int64(id) && int64(id) < r.ID+r.Count })
}

// nest arranges for the process to start in a nested user namespace, where the caller has the IDs of u.
// The process will have no privilege over its network namespace, so nest does the setup that needs one.
func (p *Process) nest(attr *syscall.SysProcAttr, u *user.ExecUser) error {
	p.Nested = true
	attr.Cloneflags |= unix.CLONE_NEWUSER
	attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: u.Uid, HostID: os.Geteuid(), Size: 1}}
	attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: u.Gid, HostID: os.Getegid(), Size: 1}}
	attr.AmbientCaps = setupCaps
	if p.Join != "" {
		return nil
	}
	p.mountSysfs()
	p.Sysctls = maps.Clone(p.Sysctls)
	for key, value := range p.Sysctls {
		if !strings.HasPrefix(key, "net.") {
			continue
		}
		if err := setSysctl(key, value); err != nil {
			return err
		}
		delete(p.Sysctls, key)
	}
	return nil
}

// setUser switches to the process's user. A nested process already has that user, and only drops setupCaps.
func (p *Process) setUser() error {
	if p.Nested {
		var none [2]unix.CapUserData
		header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
		return os.NewSyscallError("capset", unix.Capset(&header, &none[0]))
	}
	u, err := user.GetExecUserPath(p.User, nil, "/etc/passwd", "/etc/group")
	if err != nil || (u.Uid == 0 && u.Gid == 0) {
		return err
	}
	ownOutputs(u.Uid)
	if err := cmp.Or(syscall.Setgroups(u.Sgids), syscall.Setgid(u.Gid), syscall.Setuid(u.Uid)); err != nil {
		return fmt.Errorf("switch to user %s: %w", p.User, err)
	}
	return nil
}
