package conformance

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// A variant is an entry of --nemesis, and what the witnesses must feel under it.
type variant struct {
	spec      string
	body      func(*scene, harness.Fault)
	nodes     int      // 0: three
	refusedBy []string // arms
}

var (
	stateMachines     = []string{"sim"}
	simulators        = []string{"sim", "program"}
	withoutSites      = []string{"sim"}
	withoutFailpoints = []string{"sim", "docker", "local"}
	realKernels       = []string{"docker", "local"}
)

var variants = []variant{
	{spec: "partition:one", body: of(partition)},
	{spec: "partition:halves", body: of(partition), nodes: 4},
	{spec: "partition:majority", body: of(partition)},
	{spec: "partition:bridge", body: of(partition)},
	{spec: "partition:ring", body: of(partition), nodes: 4},
	{spec: "partition:one-way", body: of(partition)},
	{spec: "partition:deaf", body: of(partition)},
	{spec: "partition:clients:one", body: of(clientsCut)},
	{spec: "partition:replies:one", body: of(clientsCut)}, // the tests of scripts check that requests still arrive

	{spec: "kill:one", body: of(kill)},
	{spec: "kill:minority", body: of(kill)},
	{spec: "kill:majority", body: of(kill)},
	{spec: "kill:all", body: of(kill)},
	{spec: "kill:now", body: of(kill)},
	{spec: "kill:quick", body: of(kill)},
	{spec: "kill:late", body: of(kill)},
	{spec: "kill:loop", body: of(kill)},
	{spec: "kill:syncing", body: (*scene).downUnder, refusedBy: realKernels},
	{spec: "kill:sending", body: (*scene).downUnder, refusedBy: realKernels},
	{spec: "kill:rare", body: of(siteCrash), refusedBy: withoutSites},
	{spec: "kill:stop", body: of(kill), refusedBy: stateMachines},

	{spec: "power:one", body: of(power)},
	{spec: "power:minority", body: of(power)},
	{spec: "power:majority", body: of(power)},
	{spec: "power:all", body: of(power)},
	{spec: "power:unsynced", body: of(powerUnsynced)},
	{spec: "power:prefix", body: of(powerPrefix)},
	{spec: "power:torn", body: of(powerTorn)},
	{spec: "power:padded", body: of(powerPadded)},
	{spec: "power:names", body: of(powerNames)},
	{spec: "power:reorder", body: of(powerReorder)},
	{spec: "power:rare", body: of(siteCrash), refusedBy: withoutSites},

	{spec: "pause:one", body: of(pause)},
	{spec: "pause:minority", body: of(pause)},
	{spec: "pause:majority", body: of(pause)},
	{spec: "pause:all", body: of(pause)},
	{spec: "pause:sigstop", body: of(pause)},
	{spec: "pause:failpoint:site=*/get:20ms", body: of(failpointDelay), refusedBy: withoutFailpoints},

	{spec: "clock:jump", body: of(jump)},
	{spec: "clock:drift", body: of(drift)},
	{spec: "clock:strobe:period=37ms", body: of(strobe)},
	{spec: "clock:timer-jump", body: of(timers), refusedBy: realKernels},
	{spec: "clock:timer-drift", body: of(timers), refusedBy: realKernels},

	{spec: "link:delay", body: of(delay)},
	{spec: "link:loss", body: of(loss)},
	{spec: "link:reset", body: of(reset), refusedBy: stateMachines},
	{spec: "link:duplicate", body: of(duplicate)},
	{spec: "link:reorder", body: of(reorder)},
	{spec: "link:corrupt", body: of(loss)},
	{spec: "link:rate:256kbit", body: of(rate)},
	{spec: "link:hold:400ms", body: of(hold)},
	{spec: "link:delay:50ms:clients:one", body: of(clientsLate)},

	{spec: "disk:eio:read:sync:one", body: of(eio), refusedBy: stateMachines},
	{spec: "disk:eio:write:one", body: of(eio), refusedBy: stateMachines},
	{spec: "disk:full:one", body: of(full), refusedBy: stateMachines},
	{spec: "disk:bitflip", body: of(bitflip)},
	{spec: "disk:bitflip:count=1", body: of(countedFlips)},
	{spec: "disk:bitflip:count=100", body: of(countedFlips)},
	{spec: "disk:zero", body: of(zero)},
	{spec: "disk:lying:one", body: of(lying)},
	{spec: "disk:truncate", body: of(truncate)},
	{spec: "disk:rollback", body: of(rollback)},
	{spec: "disk:slow:one", body: of(slow)},
	{spec: "disk:hang", body: of(hang)},

	{spec: "resource:cpu:one", body: of(cpu), refusedBy: simulators},
	{spec: "resource:memory:one", body: of(memory), refusedBy: stateMachines},
	{spec: "resource:files:one", body: of(descriptors), refusedBy: stateMachines},

	{spec: "join", body: of(members)},
	{spec: "leave", body: of(members)},
	{spec: "replace:lost", body: of(members)},
	{spec: "replace:live", body: of(members)},
}

func named(spec string) variant {
	return variants[slices.IndexFunc(variants, func(v variant) bool { return v.spec == spec })]
}

// of makes a body of a function for one type of fault.
func of[F harness.Fault](body func(*scene, F)) func(*scene, harness.Fault) {
	return func(s *scene, f harness.Fault) { body(s, f.(F)) }
}

// episode is how long a fault is drawn to last.
const episode = time.Second

func (v variant) size() int { return cmp.Or(v.nodes, 3) }

// draw returns a schedule with one episode of it.
func (v variant) draw(t require.TestingT, seed uint64) []harness.Episode {
	specs, err := nemesis.Parse(fmt.Sprintf("%s@0s-%v", v.spec, episode))
	require.NoError(t, err)
	episodes, err := nemesis.Schedule(seed, specs, v.size(), episode)
	require.NoError(t, err)
	require.Len(t, episodes, 1)
	return episodes
}

// heals reports whether Apply begins something that leaves the cluster as it was. A change of the members
// lasts, and a crash at a site begins with its trigger.
func (v variant) heals() bool {
	specs, err := nemesis.Parse(v.spec)
	return err != nil || !specs[0].Reconfigures() && !specs[0].Traits().Any(harness.AtSite) // draw reports the error
}
