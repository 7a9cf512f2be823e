package enter

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// capabilities are those of linux/capability.h, in the order of their numbers.
const capabilities = `CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP
	LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE
	SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME
	SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG
	WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE`

// dropCaps shrinks the bounding set, which is what root has after exec.
func (p *Process) dropCaps() error {
	var keep uint64
	for _, name := range p.Caps {
		number := slices.Index(strings.Fields(capabilities), strings.TrimPrefix(strings.ToUpper(name), "CAP_"))
		if number < 0 {
			return fmt.Errorf("unknown capability %q", name)
		}
		keep |= 1 << number
	}
	for number := uintptr(0); ; number++ {
		if keep&(1<<number) != 0 {
			continue
		}
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, number, 0, 0, 0); errors.Is(err, unix.EINVAL) {
			return nil // the kernel knows no more
		} else if err != nil {
			return os.NewSyscallError("prctl", err)
		}
	}
}

// confine restricts all threads to the calling thread's bounding set, as exec would. It returns false if
// that fails, as it does with cgo.
func confine() bool {
	var sets [2]unix.CapUserData
	for number := range uintptr(64) {
		if has, _ := unix.PrctlRetInt(unix.PR_CAPBSET_READ, number, 0, 0, 0); has == 1 {
			sets[number/32].Permitted |= 1 << (number % 32)
			sets[number/32].Effective |= 1 << (number % 32)
		}
	}
	_, _, errno := syscall.AllThreadsSyscall6(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno == 0 {
		header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
		_, _, errno = syscall.AllThreadsSyscall(unix.SYS_CAPSET, uintptr(unsafe.Pointer(&header)),
			uintptr(unsafe.Pointer(&sets)), 0)
	}
	return errno == 0
}
