//go:build !linux

package rangecheck

import "github.com/shirou/gopsutil/v4/mem"

// totalMemory returns 0 if the size is unknown.
func totalMemory() uint64 {
	m, err := mem.VirtualMemory()
	if err != nil {
		return 0
	}
	return m.Total
}
