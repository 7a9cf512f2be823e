package rangecheck

import (
	"math"
	"sync"

	"github.com/shirou/gopsutil/v4/mem"
)

// Memory is how many bytes of memory the machine has. Where that cannot be found out
// it is more than anybody needs.
var Memory = sync.OnceValue(func() uint64 {
	m, err := mem.VirtualMemory()
	if err != nil || m.Total == 0 {
		return math.MaxUint64
	}
	return m.Total
})
