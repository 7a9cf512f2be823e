package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// WithDiskProbe returns a spec whose default faults depend on whether this machine can mount faulty disks.
// The probe runs under ctx when a default first needs it, and once for all copies of the spec. A spec without
// a probe assumes that the machine can.
func WithDiskProbe(ctx context.Context, s Spec) Spec {
	world := WorldNamed(s.World)
	if s.probeDisks == nil && !world.Simulated && world.checkLinked() == nil {
		s.probeDisks = sync.OnceValue(func() error { return world.processes().ProbeDisks(ctx) })
	}
	return s
}

// CheckDefault returns why a default list in a real world has a power or disk fault only if the user names it. It returns
// nil if the fault is among the defaults, and for all other faults and worlds.
func CheckDefault(s Spec, f nemesis.Spec) error {
	if Simulated(s.World) || !node.NeedsFaultyDisks(f.Needs()) {
		return nil
	}
	if err := CheckDurable(s); err != nil {
		return err
	}
	return CheckFiles(s, f)
}

// CheckFiles is [CheckDefault] for a run that may be undecided if the store writes nothing. It asks only whether faults
// can reach the files of some node.
func CheckFiles(s Spec, f nemesis.Spec) error {
	if Simulated(s.World) || !node.NeedsFaultyDisks(f.Needs()) {
		return nil
	}

	d, err := underPower(s)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(linked.Containers(d.System, s.Nodes), func(c node.Container) bool { return c.DataDir != "" }) {
		return errors.New("no node has a data directory (the key data)")
	}
	if s.probeDisks != nil && s.probeDisks() != nil {
		return fmt.Errorf("no disk could be started on FUSE or a loop device (see the command faults --world %s), "+
			"so a missing fsync cannot be found", s.World)
	}
	return nil
}

// CheckDurable returns an error unless real nodes are expected to keep their data in a power loss. Other
// systems may write nothing to disk, which leaves a run with a power or disk fault undecided.
func CheckDurable(s Spec) error {
	d, err := underPower(s)
	if err != nil {
		return err
	}
	for n, c := range linked.Containers(d.System, s.Nodes) {
		if c.DataDir == "" {
			return fmt.Errorf("node %d has no data directory (the key data)", n)
		}
	}

	promised := d.Expect(checkers.NoLostWrites).Holds || d.Expect(checkers.NoLostElements).Holds
	if !promised && !slices.ContainsFunc(slices.Concat(d.Claimed, s.Claims), checkers.NeedsDurability) {
		return errors.New("the setting does not promise that writes survive a power loss")
	}
	return nil
}

// underPower deploys a spec with power faults, unless its containers cannot have those.
func underPower(s Spec) (subject.Deployed, error) {
	s.Nemesis = "power"
	s.Schedule = nil

	d, err := s.Deployed()
	if err == nil && linked.IsAdopted(d.System) {
		err = errors.New("adopted containers cannot have faulty disks")
	}
	return d, err
}
