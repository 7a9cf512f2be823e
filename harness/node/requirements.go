package node

import (
	"errors"

	"github.com/assay-chaos/assay/harness"
)

// Requirement describes the kernel features and agent privileges that a capability requires. It
// returns "" if a real kernel cannot provide the capability. [harness.World.Supports] tests for them.
func Requirement(c harness.Capability) string {
	if NeedsFaultyDisks(c) {
		device, otherwise := "/dev/fuse", ""
		if c == harness.CanLosePower {
			device += " (or a loop device, with MKNOD)"
			otherwise = "; Go programs that assay can rebuild need neither a device nor SYS_ADMIN"
		}
		return device + " and a data directory; SYS_ADMIN, CHOWN, DAC_OVERRIDE, FOWNER" + otherwise
	}
	switch c {
	case harness.CanKill, harness.CanTerminate:
		return "no privileges"
	case harness.CanPause:
		return "the cgroup freezer, SCHED_INFO; no privileges"
	case harness.CanSuspend:
		return "SCHED_INFO; KILL"
	case harness.CanLimitCPU, harness.CanLimitMemory:
		return "the matching controller in the node's cgroup; write access to /sys/fs/cgroup"
	case harness.CanLimitDescriptors:
		return "Linux 5.8 with system call tracepoints; " +
			"BPF and PERFMON (or SYS_ADMIN), SYS_PTRACE, DAC_OVERRIDE, SETUID, SETGID"
	case harness.CanCut, harness.CanCutClients:
		return "Linux 4.18 with NF_TABLES_BRIDGE or NF_TABLES_IPV4; NET_ADMIN"
	case harness.CanImpair, harness.CanDuplicate, harness.CanReset:
		return "NETFILTER_NETLINK_QUEUE, NFT_COMPAT, NETFILTER_XT_TARGET_NFQUEUE; NET_ADMIN, NET_RAW"
	case harness.CanClock:
		return "64-bit processes, a writable /proc/PID/mem; SYS_PTRACE, DAC_OVERRIDE"
	case harness.CanReconfigure:
		return "a system that implements harness.Reconfigurable; no privileges"
	}
	return ""
}

// NeedsFaultyDisks reports whether a capability requires a real world's Config.FaultyDisks.
func NeedsFaultyDisks(c harness.Capability) bool {
	switch c {
	case harness.CanLosePower, harness.CanChooseLoss, harness.CanDelayDisk, harness.CanFailDisk, harness.CanRot,
		harness.CanIgnoreSyncs, harness.CanAlterDisk, harness.CanHangSyncs, harness.CanHangCalls, harness.CanAimAtSites:
		return true
	}
	return false
}

// ErrNoFaultyDisks is wrapped by the error of a start when no [DiskMechanism] works.
var ErrNoFaultyDisks = errors.New("power and disk faults are not possible here")

// ErrNoEngine is wrapped by the error of a start when no container engine responds.
var ErrNoEngine = errors.New("no container engine")

// ErrNoNamespaces is wrapped by the error of a start when the local world is not available.
var ErrNoNamespaces = errors.New("no namespaces")
