package rangecheck

import "syscall"

// totalMemory returns 0 if the size is unknown. Every test links this package, so it avoids gopsutil.
func totalMemory() uint64 {
	var info syscall.Sysinfo_t
	if syscall.Sysinfo(&info) != nil {
		return 0
	}
	return uint64(info.Totalram) * uint64(info.Unit)
}
