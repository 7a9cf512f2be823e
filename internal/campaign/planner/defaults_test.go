package planner_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// probedWorld counts its probes, which fail with err.
type probedWorld struct {
	linked.RealWorld
	err    error
	probes int
}

func (w *probedWorld) ProbeDisks(context.Context) error {
	w.probes++
	return w.err
}

// lastDiskless is a system whose last node has no data directory.
type lastDiskless struct{ node.System }

func (s lastDiskless) Container(n int, peers []node.Peer) node.Container {
	c := s.System.Container(n, peers)
	if n == len(peers)-1 {
		c.DataDir = ""
	}
	return c
}

func TestDefaultsHavePowerOrReportWhyNot(t *testing.T) {
	const defaults = "partition,kill,power,action"
	abd, err := sut.Subject().Setting("abd")
	require.NoError(t, err)
	system := abd.Default().System.(node.System)
	promising := func(c checkers.Claim, except string) subject.Setting {
		return subject.Setting{System: system, Promises: []subject.Promise{{Claim: c, Except: except}}}
	}
	local := linked.Local
	t.Cleanup(func() { linked.Local = local })
	for name, c := range map[string]struct {
		set      subject.Setting
		probeErr error
		probes   int
		why      string
	}{
		"durable":  {set: promising(checkers.NoLostWrites, ""), probes: 1},
		"implied":  {set: promising(checkers.Linearizable, ""), probes: 1},
		"no-fuse":  {set: subject.Setting{System: system}, probeErr: errors.ErrUnsupported, probes: 1, why: "FUSE"},
		"diskless": {set: subject.Setting{System: lastDiskless{system}}, why: "node 2 has no data directory"},
		"cache":    {set: promising(checkers.Recovers, ""), why: "does not promise"},
		"excepted": {set: promising(checkers.Linearizable, "power"), why: "does not promise"},
	} {
		t.Run(name, func(t *testing.T) {
			world := &probedWorld{err: c.probeErr}
			linked.Local, c.set.Name = world, name
			s, _ := campaign.Defaults(&subject.Subject{Name: "kv", Settings: []subject.Setting{c.set}}, experiment.Local)
			s = experiment.WithDiskProbe(t.Context(), s)
			s.Setting = name
			require.Equal(t, "kill,power", s.Felt("kill,power"), "a named fault stays")
			s.Nemesis = s.Usual(defaults)
			var l ledger.Ledger
			planner.ExpectFaults(&l, s, defaults)
			require.Equal(t, c.probes, world.probes)
			if c.why == "" {
				require.Equal(t, "partition,kill,power", s.Nemesis)
				require.Empty(t, l.Omissions())
				return
			}
			require.Equal(t, "partition,kill", s.Nemesis)
			require.Len(t, l.Omissions(), 1)
			require.Contains(t, l.Omissions()[0], c.why)
		})
	}
}

func TestUnnamedFaultsAreReported(t *testing.T) {
	for faults, entries := range map[string]int{"": 1, "none": 0, "kill": 0} {
		s := experiment.Default(sut.Subject(), experiment.Sim)
		s.Setting, s.Nemesis = "abd", faults
		s.Claims = []checkers.Claim{checkers.Linearizable}
		var l ledger.Ledger
		planner.ExpectDefaults(&l, s, "")
		require.Len(t, l.Omissions(), entries, "--nemesis %q", faults)
	}
}
