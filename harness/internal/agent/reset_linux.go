package agent

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"

	"github.com/google/nftables"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// prepareReset records the state before a role begins. Its result performs [OpReset], and returns only on failure.
func prepareReset(p player) func() error {
	names := nameFiles()
	volumes := listTree(DiskVolumes)

	return func() (err error) {
		switch p := p.(type) {
		case *holder:
			err = cleanHolder(names)
		case *host:
			// The engine's port proxy may still be connecting to a node, with a request of the last run.
			err = errors.Join(p.close(), abortConnections(netip.MustParsePrefix(p.fabric.network).Contains))
		case *links:
			err = p.removeRules()
		case *disks:
			err = errors.Join(p.close(), restoreVolumes(volumes))
		case *filter, *processes:
			err = p.close()
		default:
			err = errors.Join(p.close(), errors.ErrUnsupported)
		}
		if err != nil {
			return err
		}
		return replaceProcess()
	}
}

// replaceProcess executes the agent again, so that no counter, timer, queued packet or descriptor survives.
func replaceProcess() error {
	if err := unix.CloseRange(3, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC); err != nil {
		return fmt.Errorf("close descriptors: %w", err)
	}
	if err := errors.Join(os.Setenv(envIdle, "1"), os.Unsetenv(EnvProbeMount)); err != nil {
		return err
	}
	return syscall.Exec("/proc/self/exe", os.Args, os.Environ())
}

// nameFiles returns the content of the files that an engine shares between a holder and its node.
func nameFiles() (all string) {
	for _, name := range []string{"/etc/hosts", "/etc/hostname", "/etc/resolv.conf"} {
		content, err := os.ReadFile(name)
		all += fmt.Sprintf("%q %v\n", content, err)
	}
	return all
}

// cleanHolder removes the node's connections, and empties the volume of assertions.
func cleanHolder(names string) error {
	if nameFiles() != names {
		return errors.New("the node has changed /etc/hosts, /etc/hostname or /etc/resolv.conf")
	}

	volume := filepath.Dir(filepath.Dir(os.Getenv(EnvAssertions)))
	if !filepath.IsAbs(volume) {
		return fmt.Errorf("%s is not set", EnvAssertions)
	}
	entries, err := os.ReadDir(volume)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(volume, e.Name())))
	}
	return errors.Join(err, abortConnections(func(netip.Addr) bool { return true }))
}

// removeRules removes the tables and devices that would outlive the process.
func (s *links) removeRules() (err error) {
	s.mu.Lock() // It stays locked, so that an expiring lease changes nothing.

	if s.netem != nil {
		for _, device := range s.netem.devices {
			err = errors.Join(err, netlink.LinkDel(device))
		}
	}

	rules := s.queue.rules
	for _, name := range []string{queueTable, zoneTable} {
		// Deleting a missing table fails, so it is added first.
		rules.DelTable(rules.AddTable(&nftables.Table{Family: nftables.TableFamilyIPv4, Name: name}))
	}
	return errors.Join(err, rules.Flush())
}

// listTree returns the status of the directories below root, by path. It omits those that cannot be read.
func listTree(root string) map[string]unix.Stat_t {
	tree := map[string]unix.Stat_t{}
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		var status unix.Stat_t
		if err == nil && entry.IsDir() && unix.Lstat(path, &status) == nil {
			tree[path] = status
		}
		return nil
	})
	return tree
}

// restoreVolumes leaves only the original directories in the volumes, with their original owners and modes.
func restoreVolumes(original map[string]unix.Stat_t) error {
	return filepath.WalkDir(DiskVolumes, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // The directory has just been removed.
			return nil
		}
		if err != nil || path == DiskVolumes {
			return err
		}

		status, known := original[path]
		if !known || !entry.IsDir() {
			return os.RemoveAll(path)
		}

		attributes := make([]byte, 64<<10)      // the kernel's limit
		_, _ = unix.Listxattr(path, attributes) // It fails if the file system has none.
		if bytes.Contains(attributes, []byte("user.")) || bytes.Contains(attributes, []byte("posix_acl")) {
			return fmt.Errorf("%s has extended attributes", path)
		}
		return errors.Join(os.Chown(path, int(status.Uid), int(status.Gid)), unix.Chmod(path, status.Mode))
	})
}
