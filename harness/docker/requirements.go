package docker

import "github.com/assay-chaos/assay/harness"

// Requirement says what a capability takes on a real kernel: the features of that kernel, and the
// privileges that an agent is given. It is "" for what cannot be done. [World.Supports] tries
// whether they are there.
func Requirement(c harness.Capability) string {
	if NeedsFaultyDisks(c) {
		device, otherwise := "/dev/fuse", ""
		if c == harness.CanLosePower {
			device += " (or a loop device, with MKNOD)"
			otherwise = "; for Go programs that can be built anew, no device and no SYS_ADMIN"
		}
		return device + " and a DataDir; SYS_ADMIN, CHOWN, DAC_OVERRIDE, FOWNER" + otherwise
	}
	switch c {
	case harness.CanKill, harness.CanTerminate:
		return "no privilege"
	case harness.CanPause:
		return "the cgroup freezer, SCHED_INFO; no privilege"
	case harness.CanSuspend:
		return "SCHED_INFO; KILL"
	case harness.CanLimitCPU, harness.CanLimitMemory:
		return "the node's cgroup with that controller; write access to /sys/fs/cgroup"
	case harness.CanLimitDescriptors:
		return "Linux 5.8 with tracepoints of system calls; BPF and PERFMON (or SYS_ADMIN), SYS_PTRACE, DAC_OVERRIDE, SETUID, SETGID"
	case harness.CanCut, harness.CanCutClients:
		return "Linux 4.18 with NF_TABLES_BRIDGE or NF_TABLES_IPV4; NET_ADMIN"
	case harness.CanImpair, harness.CanDuplicate, harness.CanReset:
		return "NETFILTER_NETLINK_QUEUE, NFT_COMPAT, NETFILTER_XT_TARGET_NFQUEUE; NET_ADMIN, NET_RAW"
	case harness.CanClock:
		return "64-bit processes, a writable /proc/PID/mem; SYS_PTRACE, DAC_OVERRIDE"
	case harness.CanReconfigure:
		return "a system that is harness.Reconfigurable; no privilege"
	}
	return ""
}
