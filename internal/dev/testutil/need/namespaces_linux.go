package need

import (
	"os"
	"os/exec"
	"syscall"
)

func probeNamespaces() error { return unshare(syscall.SysProcAttr{}) }

func probeUserNamespaces() error {
	return unshare(syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	})
}

// unshare starts a process that creates further namespaces. This tests its capabilities, because
// Ubuntu's AppArmor policy permits a user namespace but denies all capabilities in it.
func unshare(attributes syscall.SysProcAttr) error {
	attributes.Unshareflags = syscall.CLONE_NEWNS | syscall.CLONE_NEWNET
	cmd := exec.Command("/bin/sh", "-c", ":")
	cmd.SysProcAttr = &attributes
	return cmd.Run()
}
