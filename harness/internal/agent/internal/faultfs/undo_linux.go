package faultfs

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

const (
	pageSize   = harness.PageSize
	sectorSize = 512 // a write is torn between sectors only
)

// A patch is the earlier content of a range of a file. It has zeros beyond the end of the file.
type patch struct {
	off int64
	old []byte
}

func (p patch) end() int64 { return p.off + int64(len(p.old)) }

// within returns the part of p from one offset to another, which may be empty.
func (p patch) within(from, to int64) patch {
	from, to = max(from, p.off), min(to, p.end())
	if from >= to {
		return patch{}
	}
	return patch{from, p.old[from-p.off : to-p.off]}
}

// pages yields the offsets of the pages that p touches.
func (p patch) pages(yield func(int64) bool) {
	for page := p.off / pageSize * pageSize; page < p.end(); page += pageSize {
		if !yield(page) {
			return
		}
	}
}

// A write is an unsynced change of a file.
type write struct {
	patch
	size   int64 // of the file before it
	resize bool  // it has only changed the size; the patch is what it has cut off

	metadata bool // it changed the size or allocated a block
}

// An undoLog can restore the durable content of a file.
type undoLog struct {
	file    *os.File
	pending journal.Journal[write]
	dropped map[int64][]patch // by page, oldest first: what failed syncs have given up
}

// write writes to the file, which has the given size.
func (u *undoLog) write(data []byte, off, size int64) (int, error) {
	old := make([]byte, len(data))
	if off < size {
		if _, err := u.file.ReadAt(old, off); err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
	}
	w := write{patch: patch{off, old}, size: size}
	w.metadata = w.end() > size || bytes.HasSuffix(old, []byte{0}) && u.isHole(w.end()-1)
	u.pending.Add(sinceOrigin(), w)
	return u.file.WriteAt(data, off)
}

// isHole reports whether the block of an offset was never written, if the backing file system knows that.
func (u *undoLog) isHole(off int64) bool {
	data, err := u.file.Seek(off, unix.SEEK_DATA)
	return data > off || errors.Is(err, unix.ENXIO)
}

// hasUnsyncedMetadata reports whether a sync that began at t has to commit the file system's journal.
// The log may be nil.
func (u *undoLog) hasUnsyncedMetadata(t int64) bool {
	covered := func(e journal.Entry[write]) bool { return e.At <= t && e.Change.metadata }
	return u != nil && slices.ContainsFunc(u.pending.Pending(), covered)
}

// maxCut is how many bytes a truncation may cut off and still be undone.
const maxCut = 64 << 20

// resizing notes that the size of the file is about to change.
func (u *undoLog) resizing(from, to int64) error {
	if from-to > maxCut || len(u.dropped) > 0 {
		u.cleared(to, math.MaxInt64)
		return nil
	}
	cut := make([]byte, max(from-to, 0))
	if _, err := u.file.ReadAt(cut, to); err != nil {
		return err
	}
	u.pending.Add(sinceOrigin(), write{patch: patch{to, cut}, size: from, resize: true, metadata: true})
	return nil
}

// commit makes durable the writes that were made no later than t.
func (u *undoLog) commit(t int64) { u.pending.CommitBefore(t+1, u.committed) }

// committed notes that a write is durable, and with it all of the pages that it touches.
func (u *undoLog) committed(w *write) {
	for page := range w.pages {
		delete(u.dropped, page)
	}
}

// cleared notes that a range of the file was cut off or zeroed, for good.
func (u *undoLog) cleared(from, to int64) {
	u.pending.Commit(u.pending.Len(), u.committed)
	maps.DeleteFunc(u.dropped, func(page int64, _ []patch) bool { return page+pageSize > from && page < to })
}

// drop gives up the pending writes, as Linux does when a sync fails: see [harness.DiskSync].
// The size of the file becomes durable, and so does all up to the last truncation.
func (u *undoLog) drop() {
	resized := u.pending.Last(func(e journal.Entry[write]) bool { return e.Change.resize })
	u.pending.CommitThrough(resized.Seq, u.committed)
	u.pending.Commit(u.pending.Len(), func(w *write) {
		for page := range w.pages {
			u.dropped[page] = append(u.dropped[page], w.within(page, page+pageSize))
		}
	})
}

// Extent implements [journal.Write].
func (w write) Extent() outage.Extent {
	if w.resize {
		return outage.Extent{Sector: sectorSize}
	}
	return outage.Extent{Offset: w.off, Length: len(w.old), Sector: sectorSize}
}

// losePower keeps a prefix of the pending writes and perhaps some sectors of the next one, and
// counts in felt what is gone. A page that was given up counts as one write.
func (u *undoLog) losePower(o outage.Outage, felt *harness.Felt) (err error) {
	for _, e := range u.pending.Pending() {
		if !e.Change.resize {
			felt.Unsynced++
		}
	}
	if lost := journal.LoseWrites(&u.pending, o, u.committed); len(lost) > 0 {
		latest, statErr := u.file.Stat()
		if statErr != nil {
			return statErr
		}
		lost[0].tear(o)
		size := lost[0].size
		for _, w := range slices.Backward(lost) {
			if !w.resize {
				felt.Lost++
				felt.LostBytes += uint64(len(w.old))
			}
			err = errors.Join(err, u.restore(w.within(0, size)))
		}
		err = errors.Join(err, u.file.Truncate(size))
		err = errors.Join(err, u.checkUndone(lost[0]))
		if o.Loss == harness.LosePadded {
			padded := journal.PaddedSize(lost, func(w write) int64 { return w.size }, latest.Size())
			err = errors.Join(err, u.file.Truncate(padded))
		}
	}
	for _, patches := range u.dropped {
		for _, p := range slices.Backward(patches) {
			felt.LostBytes += uint64(len(p.old))
			err = errors.Join(err, u.restore(p))
		}
	}
	felt.Unsynced += uint64(len(u.dropped))
	felt.Lost += uint64(len(u.dropped))
	return err
}

// checkUndone verifies that the file's size and the written range are as they were before w.
func (u *undoLog) checkUndone(w write) error {
	p := w.within(0, w.size)
	now := make([]byte, len(p.old))
	_, errRead := u.file.ReadAt(now, p.off)
	info, errStat := u.file.Stat()
	if err := errors.Join(errRead, errStat); err != nil {
		return err
	}
	if info.Size() != w.size || !bytes.Equal(now, p.old) {
		return errors.New("a write that should have been discarded is still present")
	}
	return nil
}

// tear shrinks a lost write by the leading sectors that survive the outage.
func (w *write) tear(o outage.Outage) {
	e := w.Extent()
	var at int64
	switch o.Loss {
	case harness.LoseTorn:
		at = w.off + int64(o.Tear(e))
	case harness.LoseAny:
		at = (w.off + int64(o.UpTo(max(e.Length-1, 0)))) / sectorSize * sectorSize
	}
	if at > w.off {
		w.patch, w.size = w.within(at, w.end()), max(w.size, at)
	}
}

func (u *undoLog) restore(p patch) error {
	_, err := u.file.WriteAt(p.old, p.off)
	return err
}
