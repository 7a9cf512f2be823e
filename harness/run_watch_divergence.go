package harness

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// These constants apply to samples in real time.
const (
	// sampleTimeout is how long a sample waits for the first node.
	sampleTimeout = 2 * time.Second
	// The other nodes get twice the time of the first, plus sampleSkew. A later response, such as
	// that of a paused node, would describe a different moment.
	sampleSkew = 100 * time.Millisecond
	// After a sample the nodes are left alone for samplePause times its duration, up to maxSamplePause.
	samplePause    = 9
	maxSamplePause = 5 * time.Second
)

// sampler collects the samples of a run.
type sampler struct {
	*env
	roster   *roster
	replicas *replicaReader

	used    []bool // by key: an operation has named it; nil if the load is not sampled
	due     int64  // the time of the next sample
	samples []Sample

	// The reading in progress in a real world, or nil.
	pending chan reading
	cancel  context.CancelFunc
}

// reading is the result of one attempt to sample.
type reading struct {
	Sample
	cost time.Duration // the response time of the fastest node
	err  error
}

func (s *sampler) begin() {
	if s.opts.Sample > 0 {
		s.used, s.due = make([]bool, len(s.keys())), int64(s.opts.Sample)
	}
}

// noteKeys records the keys of an operation. Samples skip the workload's many unused keys.
func (s *sampler) noteKeys(key int32, txn history.Txn) {
	if s.used == nil {
		return
	}
	if int(key) == len(s.used) { // a script has added it
		s.used = append(s.used, false)
	}
	s.used[key] = true
	for _, m := range txn {
		s.used[m.Key] = true
	}
}

func (s *sampler) add(x Sample) { s.samples = append(s.samples, x) }

// accept records a reading, and postpones the next one according to its cost.
func (s *sampler) accept(x reading) {
	if errors.Is(x.err, errors.ErrUnsupported) {
		s.due = history.Never
		return
	}
	s.add(x.Sample)
	s.due = max(s.due, x.At+int64(min(samplePause*x.cost, maxSamplePause)))
}

// stop abandons the reading in progress.
func (s *sampler) stop() {
	if s.pending != nil {
		s.cancel()
		s.pending = nil
	}
}

// sampleIfDue takes a sample during the load. In a real world it only starts the reading, and a later
// call collects the result.
func (s *sampler) sampleIfDue(ctx context.Context, now int64) error {
	select {
	case x := <-s.pending:
		s.stop()
		s.accept(x)
	default:
	}
	if s.pending != nil || now < s.due {
		return nil
	}
	s.due = now + int64(s.opts.Sample)
	var keys []string
	for key, used := range s.used {
		if used {
			keys = append(keys, s.keys()[key])
		}
	}
	if keys == nil {
		return nil
	}
	if s.world.Cooperative() {
		return s.sampleSimulated(ctx, keys)
	}
	done := make(chan reading, 1)
	ctx, s.cancel = context.WithTimeout(ctx, sampleTimeout)
	s.pending = done
	s.world.Go(ctx, func(ctx context.Context) { done <- s.readConcurrently(ctx, keys) })
	return nil
}

func (s *sampler) sampleSimulated(ctx context.Context, keys []string) error {
	look := func(ctx context.Context) error {
		replicas, err := s.replicas.readAll(keys, func(node int) ([]Replica, error) {
			return s.replicas.inspectNode(ctx, node, keys)
		})
		s.accept(reading{Sample: sampleOf(replicas, s.now()), err: err})
		return ctx.Err()
	}
	if w, ok := s.world.(Observed); ok {
		return w.Observe(ctx, look)
	}
	return s.world.Await(ctx, look)
}

// readConcurrently samples all members at once, in real time.
func (s *sampler) readConcurrently(ctx context.Context, keys []string) reading {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	nodes, began := s.roster.serving(), s.now()
	replicas := make([][]Replica, len(nodes))
	firstResponse := sync.OnceValue(s.now)
	err := s.world.All(ctx, len(nodes), func(ctx context.Context, i int) error {
		row, err := s.replicas.inspectNode(ctx, nodes[i], keys)
		if err == nil && ctx.Err() == nil && len(row) == len(keys) {
			replicas[i] = row
			time.AfterFunc(time.Duration(firstResponse()-began)+sampleSkew, cancel)
		}
		return err
	})
	at := firstResponse() // now, if there was none
	s.replicas.ownership.infer(replicas, s.test.Replicas)
	return reading{sampleOf(replicas, at), time.Duration(at - began), err}
}

// sampleOf compares replicas, which are indexed by node and key. The row of an unread node is nil.
func sampleOf(replicas [][]Replica, at int64) Sample {
	s, keys := Sample{At: at, Uncompared: true}, 0
	for _, row := range replicas {
		if keys = max(keys, len(row)); row == nil {
			s.Unread++
		}
	}
	if AllGarbled(replicas) {
		return s
	}
	for key := range keys {
		if !agreeOn(replicas, key) {
			s.Differ++
		}
		if s.Uncompared {
			holds := func(row []Replica) bool { return row != nil && !row[key].Elsewhere }
			s.Uncompared = !slices.ContainsFunc(replicas[slices.IndexFunc(replicas, holds)+1:], holds)
		}
	}
	return s
}
