package conformance

import (
	"bytes"
	"context"
	"math/bits"
	"path"
	"slices"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// Faults that can be confined to files strike exhibit, and must leave control alone.
const exhibit, control = "exhibit", "control"

var page = bytes.Repeat([]byte("assay 1 "), 512)

func appendTo(file string, data []byte) witness.Request {
	return witness.Request{Op: witness.Append, Name: file, Data: data}
}

func fsync(file string) witness.Request { return witness.Request{Op: witness.Sync, Name: file} }
func read(file string) witness.Request  { return witness.Request{Op: witness.Read, Name: file} }

// store appends to a file, and makes it durable with its name.
func (s *scene) store(node int, file string, data []byte) {
	s.tell(node, appendTo(file, data))
	s.tell(node, fsync(file))
	s.tell(node, fsync("."))
}

// requireGoodDisks requires that disks take a page, can sync promptly, and return it as it was.
func (s *scene) requireGoodDisks(nodes []int) {
	const file = "checkup"
	for _, node := range nodes {
		s.store(node, file, page)
		s.eventually(func() error {
			took := s.tell(node, fsync(file)).Took
			return unless(took < prompt, "a sync of n%d took %v", node, took)
		})
		require.True(s, bytes.HasSuffix(s.tell(node, read(file)).Data, page), "n%d reads what it wrote", node)
	}
}

// onBadDisks calls feel for each node of a fault. The disks of the others must be good.
func (s *scene) onBadDisks(f harness.Fault, feel func(node int)) {
	for _, node := range f.Nodes() {
		s.store(node, exhibit, page)
		s.store(node, control, page)
	}
	s.under(f, func() {
		for _, node := range f.Nodes() {
			feel(node)
		}
		s.requireGoodDisks(without(s.members, f.Nodes()))
	})
}

// hits returns where disk faults have acted on a node's file exhibit.
func (s *scene) hits(node int) []harness.DiskHit {
	w, ok := s.world.(harness.DiskHitter)
	require.True(s, ok, "the world records no hits")
	all, err := w.TakeDiskHits(s.ctx, node)
	require.NoError(s, err)
	return slices.DeleteFunc(all.Hits, func(h harness.DiskHit) bool { return path.Base(h.File) != exhibit })
}

// requireHit requires that the file exhibit was damaged in one range, perhaps repeatedly.
func (s *scene) requireHit(node int, effect harness.DiskEffect, offset, bytes int) {
	hits := slices.Compact(s.hits(node))
	require.Len(s, hits, 1)
	require.Equal(s, harness.DiskHit{Effect: effect, File: hits[0].File, Offset: int64(offset), Bytes: int64(bytes)}, hits[0])
}

// eio: the calls that are named fail with EIO, and no others. A write that fails changes nothing.
func eio(s *scene, f *nemesis.FailingDisk) {
	calls := [][]witness.Request{
		harness.DiskRead:  {read(exhibit)},
		harness.DiskWrite: {appendTo(exhibit, page), {Op: witness.Truncate, Name: exhibit, N: 1}},
		harness.DiskSync:  {fsync(exhibit), fsync(".")},
	}
	s.onBadDisks(f, func(node int) {
		for call, requests := range calls {
			for _, q := range requests {
				if slices.Contains(f.Calls, harness.DiskCall(call)) {
					require.Equal(s, "EIO", s.ask(node, q).Err, "n%d: %s", node, q.Op)
				} else {
					s.tell(node, q)
				}
			}
		}
	})
	hits := s.hits(f.Targets[0])
	for _, call := range f.Calls {
		offset := map[harness.DiskCall]int64{harness.DiskWrite: int64(len(page)), harness.DiskSync: harness.NoOffset}[call]
		require.True(s, slices.ContainsFunc(hits, func(h harness.DiskHit) bool {
			return h.Effect == call.Failure() && h.Offset == offset && h.Calls > 0
		}), "no failed %s at offset %d among %+v", call, offset, hits)
	}
	if slices.Contains(f.Calls, harness.DiskWrite) {
		require.Equal(s, page, s.tell(f.Targets[0], read(exhibit)).Data)
	}
}

// full: no file grows and none is made; reads and syncs work.
func full(s *scene, f *nemesis.FailingDisk) {
	s.onBadDisks(f, func(node int) {
		require.Equal(s, "ENOSPC", s.ask(node, appendTo(exhibit, page)).Err)
		require.Equal(s, "ENOSPC", s.ask(node, appendTo("new", nil)).Err)
		s.tell(node, fsync(exhibit))
		require.Equal(s, page, s.tell(node, read(exhibit)).Data)
	})
}

// slow: a sync takes Delay longer, and may wait for that of the journal. Writes are not slow.
func slow(s *scene, f *nemesis.SlowDisk) {
	s.onBadDisks(f, func(node int) {
		s.between(0, s.tell(node, appendTo(exhibit, page)).Took, prompt)
		s.between(f.Delay, s.tell(node, fsync(exhibit)).Took, 2*(f.Delay+prompt))
	})
}

// hang: a sync does not return, while the process answers other requests. A kill ends the blocked call.
func hang(s *scene, f *nemesis.HangingDisk) {
	s.onBadDisks(f, func(node int) {
		_, err := s.try(time.Second, node, fsync(exhibit))
		require.Error(s, err, "a sync of n%d returned", node)
		require.Equal(s, page, s.tell(node, read(exhibit)).Data)
	})
	s.requireGoodDisks(f.Targets)
	s.onBadDisks(f, func(node int) {
		_, err := s.try(time.Second, node, fsync(exhibit))
		require.Error(s, err)
		require.NoError(s, s.apply(&nemesis.Kill{Targets: []int{node}}, forever))
	})
	s.heal(&nemesis.Kill{Targets: f.Targets})
	s.await(f.Targets[0])
}

// rotten returns what a fault that spoils data at rest has left of a page.
func (s *scene) rotten(f *nemesis.Bitflip) []byte {
	f.Files = exhibit
	s.onBadDisks(f, func(int) { s.pass(quiet) })
	left := s.tell(f.Target, read(exhibit)).Data
	s.pass(quiet)
	require.Equal(s, left, s.tell(f.Target, read(exhibit)).Data, "healing ends the damage, and does not undo it")
	require.Equal(s, page, s.tell(f.Target, read(control)).Data)
	require.Len(s, left, len(page))
	return left
}

// bitflip: one bit is turned at once, and at most one more in each period.
func bitflip(s *scene, f *nemesis.Bitflip) {
	began, turned := s.now(), 0
	left, hits := s.rotten(f), s.hits(f.Target)
	for i, b := range left {
		turned += bits.OnesCount8(b ^ page[i])
		recorded := slices.DeleteFunc(slices.Clone(hits), func(h harness.DiskHit) bool { return h.Effect != harness.BitFlipped || h.Offset != int64(i) })
		require.Equal(s, len(recorded)%2, bits.OnesCount8(b^page[i])%2, "the flips recorded at offset %d", i)
	}
	require.Positive(s, turned)
	require.LessOrEqual(s, turned, 1+int(s.now().Sub(began)/f.Every))
}

// countedFlips: exactly Count bytes differ, each in one bit, and each is recorded.
func countedFlips(s *scene, f *nemesis.Bitflip) {
	var changed, recorded []int64
	for i, b := range s.rotten(f) {
		if b != page[i] {
			require.Equal(s, 1, bits.OnesCount8(b^page[i]))
			changed = append(changed, int64(i))
		}
	}
	for _, h := range s.hits(f.Target) {
		recorded = append(recorded, h.Offset)
	}
	require.Len(s, changed, f.Count)
	require.ElementsMatch(s, changed, recorded)
}

// zero: the whole page is zeros.
func zero(s *scene, f *nemesis.Bitflip) {
	require.Equal(s, make([]byte, len(page)), s.rotten(f))
	s.requireHit(f.Target, harness.PageZeroed, 0, len(page))
}

// lying: a sync succeeds, and a loss of power takes what it was to save. After healing it saves again.
func lying(s *scene, f *nemesis.LyingDisk) {
	s.onBadDisks(f, func(node int) { require.False(s, s.durable(node, exhibit)) })
	require.True(s, s.durable(f.Targets[0], exhibit))
}

// durable reports whether a page that is appended to a file and synced outlasts a loss of power.
func (s *scene) durable(node int, file string) bool {
	s.store(node, file, page)
	stored := s.tell(node, read(file)).Data
	outage := &nemesis.Power{Kill: nemesis.Kill{Targets: []int{node}}, Loss: harness.LoseUnsynced}
	require.NoError(s, s.apply(outage, forever))
	s.heal(outage)
	s.await(node)
	return bytes.Equal(stored, s.ask(node, read(file)).Data)
}

// truncate: the next process finds a file shorter by Bytes, though it was synced.
func truncate(s *scene, f *nemesis.Amnesia) {
	f.Files = exhibit
	node, data := f.Targets[0], bytes.Repeat(page, 2+int(f.Bytes)/len(page))
	s.store(node, exhibit, data)
	s.store(node, control, data)
	s.downUnder(f)
	require.Equal(s, data[:len(data)-int(f.Bytes)], s.tell(node, read(exhibit)).Data)
	require.Equal(s, data, s.tell(node, read(control)).Data)
	s.requireHit(node, harness.FileTruncated, len(data)-int(f.Bytes), int(f.Bytes))
}

// rollback: the next process finds what was there when the fault began, and not the last that
// was synced since.
func rollback(s *scene, f *nemesis.Amnesia) {
	w, node := s.world, f.Targets[0]
	s.store(node, exhibit, page)
	f.Age = time.Second
	var synced atomic.Int64
	w.Go(s.ctx, func(ctx context.Context) {
		for w.Sleep(ctx, witness.Period) == nil {
			for _, q := range []witness.Request{appendTo(exhibit, []byte{1}), fsync(exhibit)} {
				if r, err := ask(ctx, w, node, q); err != nil || r.Err != "" {
					return // the node is down
				}
			}
			synced.Add(1)
		}
	})
	s.downUnder(f)
	since, ok := bytes.CutPrefix(s.tell(node, read(exhibit)).Data, page)
	require.True(s, ok)
	require.Less(s, int64(len(since)), synced.Load())
}
