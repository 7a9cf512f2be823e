// Package agent implements the helper programs of the docker and local worlds.
//
// A static binary of it is the only program in the agents' image, and its role
// comes from the environment variable [EnvRole]:
//
//   - [RoleHolder] owns the network namespace and address of one node,
//     sends and receives probe packets in it, and keeps the node's assertions;
//   - [RoleLink] joins that namespace, and delays, drops or copies the packets
//     that arrive over bad links (CAP_NET_ADMIN, CAP_NET_RAW);
//   - [RoleHost] sits in the network and process namespaces of the engine's
//     machine, cuts links between nodes, counts their packets, and reads how
//     long they ran (CAP_NET_ADMIN);
//   - [RoleFilter] cuts and counts the links of one node in its holder's namespace,
//     where the host's agent cannot do so on the bridge (CAP_NET_ADMIN);
//   - [RoleMountProbe] checks that mounts propagate between containers;
//   - [RoleClock] joins one node's process namespace and sets the wall clock
//     that its processes see (CAP_SYS_PTRACE, and CAP_DAC_OVERRIDE for those of
//     other users);
//   - [RoleStartClock] does so for a node that is starting;
//   - [RoleProcess] stops the nodes' processes or limits their resources, with
//     the privileges of one of these jobs;
//   - [RoleReaper] removes everything of a run when the harness is gone (the
//     engine's socket);
//   - [RoleDisks] serves the nodes' disks, when a test needs power losses
//     or disk faults (/dev/fuse, CAP_SYS_ADMIN).
//
// An agent is driven by lines of JSON on its standard input and answers on its
// standard output (see [Request] and [Response]). The end of its input means
// that the harness is gone: it undoes what it did and exits. Every fault it
// holds has a deadline of its own.
//
// Only mechanism belongs here: what to break and when is decided elsewhere.
// The package must stay small and must not import an engine's client library,
// because it is built into every image.
package agent

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/assay-chaos/assay/harness/internal/realworld/supervisor"
)

// EnvRole names the role of an agent process.
const EnvRole = "ASSAY_AGENT_ROLE"

// The roles.
const (
	RoleHolder = "holder"
	RoleLink   = "link"
	RoleHost   = "host"
	RoleFilter = "filter"
	RoleClock  = "clock"
	RoleReaper = "reaper"
)

var selfIsAgent atomic.Bool

// MaybeMain makes the calling program usable as an agent: call it first thing
// in main. In an agent's container it plays the role and exits; elsewhere it
// returns at once.
func MaybeMain() {
	supervisor.MaybeMain()
	role := os.Getenv(EnvRole)
	if role == "" {
		selfIsAgent.Store(true)
		return
	}
	os.Exit(run(role))
}

// SelfIsAgent says whether this program called [MaybeMain], so that its own
// executable can be put into the agents' image.
func SelfIsAgent() bool { return selfIsAgent.Load() }

func run(role string) int {
	awaitRun()

	// As process 1 of its namespace the agent gets only the signals that it
	// asks for.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	r, err := newRole(role)
	if err != nil {
		fmt.Fprintln(os.Stderr, "assay agent:", err)
		return 2
	}

	reset := prepareReset(r)
	err = serve(ctx, r, os.Stdin, os.Stdout)
	if err == errReset {
		err = reset()
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "assay agent: %s: %v\n", role, err)
		return 1
	}
	return 0
}

func newRole(role string) (player, error) {
	switch role {
	case RoleHolder:
		return &holder{node: number(os.Getenv(EnvNode))}, nil
	case RoleLink:
		return newLinks(os.Getenv(EnvNetwork))
	case RoleHost:
		return &host{fabric: fabric{name: os.Getenv(EnvTable), network: os.Getenv(EnvNetwork)}}, nil
	case RoleFilter:
		return &filter{host{fabric: fabric{name: os.Getenv(EnvTable), network: os.Getenv(EnvNetwork), atNode: true}}}, nil
	case RoleMountProbe:
		return mountProbe{}, nil
	case RoleClock:
		return &clock{}, nil
	case RoleStartClock:
		return &startClock{earlier: map[string]bool{}, result: make(chan error, 1)}, nil
	case RoleDisks:
		return newDisks()
	case RoleProcess:
		return newProcesses()
	case RoleReaper:
		return newReaper(os.Getenv(EnvRun)), nil
	}
	return nil, fmt.Errorf("unknown role %q in %s: "+
		"want holder, link, host, filter, clock, start-clock, disks, mount-probe, process or reaper", role, EnvRole)
}
