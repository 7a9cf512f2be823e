package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// A Preflight examines a healthy cluster, given the nodes that serve clients. It runs as a task of the world, so it
// changes the history of a simulated run. Its error ends the run.
type Preflight func(ctx context.Context, w World, serving []int) error

// startup takes the cluster from its first start to the point at which clients can connect.
type startup struct {
	*env
	roster   *roster
	episodes *episodeList
	ready    *readiness
}

// await waits for the cluster, and sets it up.
func (s *startup) await(ctx context.Context) error {
	if err := s.failedBoot(); err != nil {
		return err
	}
	if err := s.ready.awaitCluster(ctx); err != nil {
		return err
	}
	return s.prepare(ctx)
}

// prepare runs the system's setup step and the preflight, and makes the initial state of the disks durable. A
// simulated system without a setup step is left alone, so that its seeds keep their histories,
// unless a fault reorders names: that would often remove the directories that the start has created.
func (s *startup) prepare(ctx context.Context) error {
	if warning := s.clientWarning(); warning != "" {
		s.warn("%s", warning)
	}
	system, needsSetup := s.world.System().(Preparer)
	if needsSetup {
		err := s.startStep(ctx, "setup", func(ctx context.Context) error { return system.Setup(ctx, s.world) })
		if err != nil {
			return err
		}
	}
	if check := s.opts.Preflight; check != nil {
		err := s.world.Await(ctx, func(ctx context.Context) error { return check(ctx, s.world, s.roster.serving()) })
		if errors.Is(err, replylog.ErrInconclusive) {
			s.warn("%v", err)
		} else if err != nil {
			return err
		}
	}
	disks, ok := s.world.(DiskSyncer)
	reorders := s.episodes.have(ReordersNames) || s.test.Script != nil // a script may choose such a fault
	if !ok || s.world.Cooperative() && !needsSetup && !reorders {
		return nil
	}
	return s.startStep(ctx, "syncing the disks", func(ctx context.Context) error {
		if err := disks.SyncDisks(ctx); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		return nil
	})
}

// startStep performs one step of the cluster's start, within the start timeout.
func (s *startup) startStep(ctx context.Context, name string, step func(context.Context) error) error {
	limit := cmp.Or(s.test.StartTimeout, s.opts.OpenTimeout)
	return s.world.Await(ctx, func(task context.Context) error {
		limited, cancel := s.world.Timeout(task, limit)
		defer cancel()
		s.steps.Add(1)
		switch err := guard(name, func() error { return step(limited) }); {
		case err == nil:
			return nil
		case limited.Err() != nil && task.Err() == nil:
			return fmt.Errorf("%s did not finish within %s (--start-timeout): %w", name, textfmt.Span(limit), err)
		case errors.Is(err, replylog.ErrClient):
			return err
		case errors.Is(err, errors.ErrUnsupported): // callers would read it as a rejected test, and discard the logs
			return fmt.Errorf("%s failed: %v", name, err)
		default:
			return fmt.Errorf("%s failed: %w", name, err)
		}
	})
}

func atBoot(e *episode) bool {
	_, ok := e.Fault.(BootFault)
	return ok
}

// recordBootFaults verifies the faults of the first start, and adds them to the history at time 0.
func (s *startup) recordBootFaults(ctx context.Context) error {
	for _, e := range s.episodes.all() {
		if !atBoot(e) {
			continue
		}
		f := e.Fault
		id := s.rec.FaultStart(history.Fault{Kind: f.Kind(), Detail: f.String(), Nodes: f.Nodes()})
		err := s.world.Await(ctx, func(ctx context.Context) error {
			applied := f.Apply(ctx, s.world, s.opts.LeaseMargin)
			prove := func(step func(context.Context, World) (string, error)) history.Proof {
				evidence, err := step(ctx, s.world)
				p := s.proof(evidence, errors.Join(applied, err))
				p.At = 0
				return p
			}
			s.rec.FaultEffect(id, prove(f.ProveApplied))
			s.rec.FaultInForce(id, prove(f.ProveInForce))
			s.rec.FaultRecovery(id, prove(f.ProveHealed), 0)
			return nil
		})
		if err != nil {
			return err
		}
		e.id.Store(&id)
		e.late.Store(new(int64))
		e.finish()
	}
	return nil
}

// notReady is why a node did not become ready at the start of a run.
type notReady struct {
	node int
	why  error
}

func (e notReady) Error() string { return fmt.Sprintf("node %d %v", e.node, e.why) }
func (e notReady) Unwrap() error { return e.why }

// failedBoot returns the world's [BootInterrupter.FailedBoot] as an error, or nil.
func (s *startup) failedBoot() error {
	if w, ok := s.world.(BootInterrupter); ok {
		if node, err := w.FailedBoot(); err != nil {
			return notReady{node, err}
		}
	}
	return nil
}

// blameBoot returns the episode that a failed start is attributed to: the one that interrupted the
// node that is not ready, or else any that interrupted a node. It returns nil if there is none.
func (s *startup) blameBoot(node int) (blamed *episode) {
	w, ok := s.world.(BootInterrupter)
	for _, e := range s.episodes.all() {
		if !ok || !atBoot(e) {
			continue
		}
		hit := slices.DeleteFunc(slices.Clone(e.Fault.Nodes()), func(n int) bool { return w.InterruptedBoot(n).Step == 0 })
		if slices.Contains(hit, node) || (len(hit) > 0 && blamed == nil) {
			blamed = e
		}
	}
	return blamed
}

// recordBrokenBoot records that a node did not become ready after a fault of the first start. That is the
// system's failure, which the claims report. It reports false for any other failed start.
func (s *startup) recordBrokenBoot(ctx context.Context, cause error) (bool, error) {
	failed, ok := errors.AsType[notReady](cause)
	if !ok || ctx.Err() != nil || s.lost() != nil {
		return false, nil
	}
	blamed := s.blameBoot(failed.node)
	if blamed == nil {
		return false, nil
	}
	if err := s.recordBootFaults(ctx); err != nil {
		return false, err
	}
	s.ready.record(Rejoin{
		Node: failed.node, Fault: blamed.faultID(),
		To: history.Never, Until: s.now(), Error: s.errorText(failed.why),
	})
	return true, nil
}

// zoneDelays are the delays that a run has set in its world.
type zoneDelays struct {
	zones   Zones
	network WideArea
}

// setZoneDelays returns nil if there are no zones.
func setZoneDelays(ctx context.Context, w World, zones Zones) (*zoneDelays, error) {
	if len(zones) == 0 {
		return nil, nil
	}
	if err := zones.validate(w.Nodes() + w.Spares()); err != nil {
		return nil, err
	}
	world, ok := w.(ZoneWorld)
	if !ok {
		return nil, fmt.Errorf("the %s world has no zones: it must implement harness.ZoneWorld", w.Name())
	}
	d := &zoneDelays{zones: zones, network: world.WideArea()}
	if err := d.network.SetDelays(ctx, zones.Delays()); err != nil {
		return nil, fmt.Errorf("the %s world cannot delay messages between zones: %w", w.Name(), err)
	}
	return d, nil
}

// measure reads the measurements within a time limit, even if the run was interrupted.
func (d *zoneDelays) measure(ctx context.Context, limit time.Duration) *ZoneRecord {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	record := &ZoneRecord{Zones: d.zones}
	transits, err := d.network.Transits(ctx)
	if err != nil {
		record.Unmeasured = errorText(err)
	}
	delays := d.zones.Delays()
	byEnds := func(a, b Link) int { return cmp.Or(a.From-b.From, a.To-b.To) }
	for _, l := range slices.SortedFunc(maps.Keys(delays), byEnds) {
		record.Links = append(record.Links, ZoneLink{Link: l, Delay: delays[l], Transit: transits[l]})
	}
	return record
}
