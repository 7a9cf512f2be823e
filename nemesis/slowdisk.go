package nemesis

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// SlowDisk delays syncs.
type SlowDisk struct {
	Targets []int
	Delay   time.Duration
	Files   harness.Files `json:",omitempty"`

	before []harness.Felt // counters when the fault was applied; nil if the world has none
}

var syncDelay = Duration("DELAY", time.Millisecond, time.Minute)

var slowDiskKind = Kind{
	Name:    "slow",
	Needs:   harness.CanDelayDisk,
	Traits:  diskTraits | harness.SlowsDisk | harness.OnSyncs,
	On:      Disk,
	Options: append([]Option{syncDelay.Option}, diskOptions...),
	Draw: func(d Draw) harness.Fault {
		if t := d.Targets(sizes...); t != nil {
			return &SlowDisk{
				Targets: t, Delay: syncDelay.Or(d, d.Between(20*time.Millisecond, time.Second)), Files: d.files(),
			}
		}
		return nil
	},
	New:  func() harness.Fault { return &SlowDisk{} },
	move: mover(func(f *SlowDisk, nodes []int) { f.Targets = nodes }),
}

// Kind implements harness.Fault.
func (s *SlowDisk) Kind() string { return diskKind }

// Variant returns "slow".
func (s *SlowDisk) Variant() string { return slowDiskKind.Name }

func (s *SlowDisk) String() string {
	return fmt.Sprintf("%s %s +%s%s", s.Variant(), nodeList(s.Targets), textfmt.Span(s.Delay), inFiles(s.Files))
}

// Nodes implements harness.Fault.
func (s *SlowDisk) Nodes() []int { return s.Targets }

// Apply implements harness.Fault.
func (s *SlowDisk) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	err := setDisks(ctx, w, s.Targets, harness.Disk{Delay: s.Delay, Files: s.Files}, lease)
	if err == nil {
		s.before, err = feltBy(ctx, w, s.Targets)
	}
	return err
}

// ProveApplied verifies that probe syncs and the nodes' own syncs take at least Delay.
func (s *SlowDisk) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	_, evidence, err := s.delayed(ctx, w)
	return proved(err, evidence)
}

// ProveInForce probes again and checks all of the nodes' syncs since the fault was applied.
func (s *SlowDisk) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	syncs, evidence, err := s.delayed(ctx, w)
	if err == nil && s.before != nil && syncs == 0 {
		err = fmt.Errorf("%s made nothing durable%s meanwhile: no node noticed", nodeList(s.Targets), inFiles(s.Files))
	}
	return proved(err, evidence)
}

// delayed verifies that probe syncs and the nodes' own syncs take at least Delay, and counts the latter.
func (s *SlowDisk) delayed(ctx context.Context, w harness.World) (syncs uint64, evidence string, err error) {
	probed, err := s.probe(ctx, w, func(took time.Duration) bool { return took >= s.Delay })
	if err != nil {
		return 0, "", err
	}

	syncs, own, err := s.own(ctx, w)
	return syncs, probed + own, err
}

// own checks that the nodes' own syncs were delayed since the fault was applied.
func (s *SlowDisk) own(ctx context.Context, w harness.World) (syncs uint64, evidence string, err error) {
	now, err := feltBy(ctx, w, s.Targets)
	if err != nil || now == nil || s.before == nil {
		return 0, unseen, err
	}
	var took time.Duration
	for i, n := range s.Targets {
		k, t := now[i].Syncs-s.before[i].Syncs, now[i].SyncTime-s.before[i].SyncTime
		if s.Files != "" { // other files are not delayed
			k, t = now[i].SlowSyncs-s.before[i].SlowSyncs, now[i].SlowSyncTime-s.before[i].SlowSyncTime
		}
		if t < time.Duration(k)*s.Delay {
			return 0, "", fmt.Errorf("n%d: its own %d syncs took %s on average", n, k, textfmt.Span(t/time.Duration(k)))
		}
		syncs, took = syncs+k, took+t
	}
	if syncs > 0 {
		evidence = fmt.Sprintf("; %d of their own took %s on average", syncs, textfmt.Span(took/time.Duration(syncs)))
	}
	return syncs, evidence, nil
}

// Heal implements harness.Fault.
func (s *SlowDisk) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, s.Targets, harness.Disk{}, 0)
}

// ProveHealed verifies that probe syncs take less than Delay.
func (s *SlowDisk) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	return s.probe(ctx, w, func(took time.Duration) bool { return took < s.Delay })
}

// Lingering returns, by kind, how long the effects of a schedule's faults can last after healing.
// For example, healing does not speed up a sync that has already begun.
func Lingering(episodes []harness.Episode) map[string]time.Duration {
	longest := map[string]time.Duration{}
	for _, e := range episodes {
		for _, f := range e.Candidates() {
			if s, ok := f.(*SlowDisk); ok {
				longest[s.Kind()] = max(longest[s.Kind()], s.Delay)
			}
		}
	}
	return longest
}

// probes is the number of probes per disk, because a healthy disk is occasionally slow.
const probes = 3

func (s *SlowDisk) probe(ctx context.Context, w harness.World, fits func(time.Duration) bool) (string, error) {
	evidence := make([]string, len(s.Targets))
	err := each(ctx, w, s.Targets, func(ctx context.Context, i, n int) error {
		fastest := time.Duration(0)
		for try := range probes {
			p, err := w.ProbeDisk(ctx, n)
			if err != nil {
				return err
			}
			if try == 0 || p.Sync < fastest {
				fastest = p.Sync
			}
		}
		if !fits(fastest) {
			return fmt.Errorf("the fastest of %d syncs took %s", probes, textfmt.Span(fastest))
		}
		evidence[i] = fmt.Sprintf("the fastest of %d syncs on n%d took %s", probes, n, textfmt.Span(fastest))
		return nil
	})
	return proved(err, strings.Join(evidence, "; "))
}

// Validate returns an error if the fields of a stored fault are invalid.
func (s *SlowDisk) Validate() error {
	if err := s.Files.Validate(); err != nil {
		return err
	}
	return rangecheck.Range[time.Duration]{Field: "Delay", Least: time.Millisecond, Most: time.Hour}.Check(s.Delay)
}
