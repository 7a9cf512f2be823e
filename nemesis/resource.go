package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Shortage limits the CPU time, memory or file descriptors of nodes. A process that exits as a
// result is restarted when the limit is lifted.
type Shortage struct {
	Targets []int
	Limit   harness.Limit

	since        int64    // when it was applied
	incarnations []uint64 // at that time
}

const resourceKind = "resource"

var (
	cpuQuota    = Percent("QUOTA", harness.MinShare, harness.MaxShare)
	memoryShare = Percent("OF-USE", harness.MinShare, harness.MaxShare)
	memoryBytes = Bytes("SIZE", 1<<20, 1<<40)
	spareFiles  = Count("spare=N", 0, harness.MaxSpare)
)

var resourceFaults = Kind{
	Name:    resourceKind,
	Doc:     "limit the nodes' CPU time, memory or file descriptors",
	Options: []Option{Target},
}

var (
	cpuKind    = shortageOf(harness.CPU, harness.LimitsCPU, drawCPU, cpuQuota.Option)
	memoryKind = shortageOf(harness.Memory, harness.LimitsMemory, drawMemory,
		either(memoryShare.Option, memoryBytes.Option))
	descriptorsKind = shortageOf(harness.Descriptors, harness.LimitsDescriptors, drawDescriptors, spareFiles.Option)
)

func drawCPU(d Draw) harness.Limit {
	return harness.Limit{Of: harness.CPU, Share: cpuQuota.Or(d, harness.MinShare)}
}

func drawMemory(d Draw) harness.Limit {
	if bytes, ok := memoryBytes.In(d); ok {
		return harness.Limit{Of: harness.Memory, Bytes: bytes}
	}
	return harness.Limit{Of: harness.Memory, Share: memoryShare.Or(d, float64(1+d.Rand.IntN(3))/4)}
}

func drawDescriptors(d Draw) harness.Limit {
	return harness.Limit{Of: harness.Descriptors, Spare: spareFiles.Or(d, 0)}
}

// shortageOf describes the variant for one resource.
func shortageOf(r harness.Resource, effect harness.Traits, limit func(Draw) harness.Limit, amount Option) Kind {
	return Kind{
		Name:    string(r),
		Needs:   r.Capability(),
		Traits:  effect | harness.Restarts | harness.NotHunted,
		On:      Machine, // a disk fault cannot be verified on a throttled or dead process
		Stops:   r == harness.Memory,
		Options: []Option{Target, amount},
		Draw: func(d Draw) harness.Fault {
			if t := d.Targets("one", "one", "minority", "majority"); t != nil {
				return &Shortage{Targets: t, Limit: limit(d)}
			}
			return nil
		},
		New:  func() harness.Fault { return &Shortage{} },
		move: mover(func(f *Shortage, nodes []int) { f.Targets = nodes }),
	}
}

// Kind implements harness.Fault.
func (s *Shortage) Kind() string { return resourceKind }

// Variant returns the resource.
func (s *Shortage) Variant() string { return string(s.Limit.Of) }

func (s *Shortage) String() string {
	return fmt.Sprintf("%s %s: %s", s.Limit.Of, nodeList(s.Targets), s.Limit)
}

// Nodes implements harness.Fault.
func (s *Shortage) Nodes() []int { return s.Targets }

// Apply implements harness.Fault.
func (s *Shortage) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	s.since, s.incarnations = w.Now(), make([]uint64, len(s.Targets))
	return each(ctx, w, s.Targets, func(ctx context.Context, i, n int) error {
		status, err := w.Status(ctx, n)
		if err != nil {
			return err
		}
		s.incarnations[i] = status.Incarnation
		return w.SetLimit(ctx, n, s.Limit, lease)
	})
}

// ProveApplied waits until one of the nodes has reached its limit.
func (s *Shortage) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	err := watch(ctx, w, feltPatience, func() (bool, error) {
		met, err := s.met(ctx, w)
		return len(met) > 0, err
	})
	if err != nil {
		return "", err
	}
	return s.ProveInForce(ctx, w)
}

// ProveInForce verifies that the limits are still set, and counts how often they were reached.
func (s *Shortage) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	met, err := s.met(ctx, w)
	if err == nil && len(met) == 0 {
		err = fmt.Errorf("%s did with %s: no node noticed", nodeList(s.Targets), s.Limit)
	}
	return proved(err, strings.Join(met, "; "))
}

// met describes the limit's effects on the nodes. It returns an error if an observation contradicts the
// fault.
func (s *Shortage) met(ctx context.Context, w harness.World) (evidence []string, err error) {
	crashes, err := w.Crashes(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range s.Targets {
		p, err := w.Pressure(ctx, n)
		if err != nil {
			return nil, err
		}
		if p.Limit != s.Limit {
			return nil, fmt.Errorf("n%d has %s", n, p.Limit)
		}
		if p.Hits+p.OOMKills > 0 {
			evidence = append(evidence, pressureText(n, p))
		}
		if at := slices.IndexFunc(crashes, s.ended(n)); at >= 0 {
			evidence = append(evidence,
				fmt.Sprintf("n%d %s after %s", n, crashes[at].How, textfmt.Span(time.Duration(crashes[at].At-s.since))))
		}
	}
	return evidence, nil
}

func pressureText(node int, p harness.Pressure) string {
	hits := int(p.Hits)
	switch p.Limit.Of {
	case harness.CPU:
		return fmt.Sprintf("n%d was throttled in %s, for %s",
			node, textfmt.Plural(hits, "period"), textfmt.Span(p.Throttled))
	case harness.Descriptors:
		return fmt.Sprintf("%s of n%d failed with EMFILE (assay made one connection to it)",
			textfmt.Plural(hits, "call"), node)
	}
	text := fmt.Sprintf("n%d met its limit of %s %s", node, textfmt.Bytes(uint64(p.Bytes)), textfmt.Times(hits))
	if p.OOMKills > 0 {
		text += ", with " + textfmt.Plural(int(p.OOMKills), "OOM kill")
	}
	return text
}

// ended returns a predicate for the crashes of a node that this fault caused.
func (s *Shortage) ended(node int) func(harness.Crash) bool {
	return func(c harness.Crash) bool { return c.Node == node && c.At >= s.since && c.OutOf == s.Limit.Of }
}

// Heal implements harness.Fault.
func (s *Shortage) Heal(ctx context.Context, w harness.World) error {
	return each(ctx, w, s.Targets, func(ctx context.Context, _, n int) error {
		return w.SetLimit(ctx, n, harness.Limit{}, 0)
	})
}

// ProveHealed verifies that the limits are lifted and that exited processes were restarted.
func (s *Shortage) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	if s.incarnations == nil {
		return "", errors.New("it was never applied")
	}
	restarts := make([]string, len(s.Targets))
	err := each(ctx, w, s.Targets, func(ctx context.Context, i, n int) error {
		p, err := w.Pressure(ctx, n)
		if err != nil {
			return err
		}
		if p.Limit != (harness.Limit{}) {
			return fmt.Errorf("still has %s", p.Limit)
		}
		restarts[i], err = revived(ctx, w, s.incarnations[i], s.ended(n))
		return err
	})
	return proved(err, "the limits of "+nodeList(s.Targets)+" are as before"+strings.Join(restarts, ""))
}

// Validate returns an error if the fields of a stored fault are invalid.
func (s *Shortage) Validate() error { return s.Limit.Validate() }
