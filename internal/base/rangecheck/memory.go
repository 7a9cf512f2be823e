package rangecheck

import (
	"cmp"
	"math"
	"sync"
)

// Memory returns the machine's memory in bytes, or the largest value if that is unknown.
var Memory = sync.OnceValue(func() uint64 { return cmp.Or(totalMemory(), math.MaxUint64) })
