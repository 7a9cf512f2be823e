package proctree

import "golang.org/x/sys/unix"

// UserWork returns a counter that only a running program increases: the sum of the processes' page
// faults and nanoseconds in user mode. It returns 0 if the kernel does not report them.
//
// The user time in /proc would not do, because it is a share of the total time and grows with it.
func UserWork(tree []Process) (sum uint64) {
	const userClock = 1 // CPUCLOCK_VIRT, in the low three bits of a process's clock ID
	for _, p := range tree {
		var t unix.Timespec
		if err := unix.ClockGettime(int32(^p.PID<<3|userClock), &t); err != nil && p.Exists() {
			return 0
		}
		sum += uint64(t.Nano()) + p.faults
	}
	return sum
}
