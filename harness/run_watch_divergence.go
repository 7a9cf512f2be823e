package harness

import (
	"cmp"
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
	// since has the keys that differed in the last complete sample, and the time from which each has differed.
	// It is nil before the first such sample.
	since map[string]int64

	// The reading in progress in a real world, or nil.
	pending chan reading
	cancel  context.CancelFunc
}

// reading is the result of one attempt to sample.
type reading struct {
	Sample
	differing []string
	err       error
}

func (s *sampler) begin() {
	if s.opts.Sample > 0 {
		s.used = make([]bool, len(s.keys()))
		s.due = int64(cmp.Or(s.opts.SampleFrom, s.opts.Sample))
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

// add records a reading, and for how long its keys have differed.
func (s *sampler) add(x reading) {
	if x.Complete() {
		since := make(map[string]int64, len(x.differing))
		for _, key := range x.differing {
			since[key] = cmp.Or(s.since[key], x.At)
			x.Since = min(cmp.Or(x.Since, x.At), since[key])
		}
		s.since = since
	}
	s.samples = append(s.samples, x.Sample)
}

// accept records a reading, and postpones the next one according to its cost.
func (s *sampler) accept(x reading) {
	if errors.Is(x.err, errors.ErrUnsupported) {
		s.due = history.Never
		return
	}
	s.add(x)
	if !s.world.Cooperative() {
		s.due = max(s.due, x.At+int64(min(samplePause*x.Took, maxSamplePause)))
	}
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
	keys := s.keysToRead()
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

func (s *sampler) keysToRead() (keys []string) {
	all := s.opts.SampleFrom == 0 || s.since == nil
	for key, used := range s.used {
		name := s.keys()[key]
		if _, differs := s.since[name]; used && (all || differs) {
			keys = append(keys, name)
		}
	}
	return keys
}

// sampleSimulated takes a sample in virtual time. The load waits for it.
func (s *sampler) sampleSimulated(ctx context.Context, keys []string) error {
	began := s.now()
	record := func(read func(node int) ([]Replica, error)) {
		replicas, err := s.replicas.readAll(keys, read)
		x := compare(keys, replicas, s.now())
		x.Took = time.Duration(x.At - began)
		x.err = err
		s.accept(x)
	}

	if w, ok := s.world.(Observed); ok {
		return w.Observe(ctx, func(ctx context.Context) error {
			record(func(node int) ([]Replica, error) { return s.replicas.inspectNode(ctx, node, keys) })
			return ctx.Err()
		})
	}

	// Requests take time, which limits the resolution, so all nodes are read at once.
	return s.world.Await(ctx, func(ctx context.Context) error {
		nodes := s.roster.serving()
		rows := make(map[int][]Replica, len(nodes))
		errs := make(map[int]error, len(nodes))
		err := s.world.All(ctx, len(nodes), func(ctx context.Context, i int) error {
			rows[nodes[i]], errs[nodes[i]] = s.replicas.inspectNode(ctx, nodes[i], keys) // Tasks run one at a time.
			return nil
		})
		record(func(node int) ([]Replica, error) { return rows[node], errs[node] })
		return cmp.Or(err, ctx.Err())
	})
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
	x := compare(keys, replicas, at)
	x.Took = time.Duration(at - began)
	x.err = err
	return x
}

// compare compares replicas, which are indexed by node and key. The row of an unread node is nil.
func compare(names []string, replicas [][]Replica, at int64) reading {
	s, keys := reading{Sample: Sample{At: at, Uncompared: true}}, 0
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
			s.differing = append(s.differing, names[key])
		}
		if s.Uncompared {
			holds := func(row []Replica) bool { return row != nil && !row[key].Elsewhere }
			s.Uncompared = !slices.ContainsFunc(replicas[slices.IndexFunc(replicas, holds)+1:], holds)
		}
	}
	return s
}
