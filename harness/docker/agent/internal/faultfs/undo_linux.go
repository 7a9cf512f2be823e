package faultfs

import (
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"time"
)

const (
	pageSize   = 4096
	sectorSize = 512 // a write is torn between sectors only
)

// A patch is what a part of a file held; behind its end, zeros.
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

// A write is one that is not durable.
type write struct {
	patch
	size int64 // of the file before it
	at   time.Time
}

// An undoLog is the way back from what a file holds to what is durable of it.
type undoLog struct {
	file    *os.File
	pending []write           // oldest first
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
	u.pending = append(u.pending, write{patch{off, old}, size, time.Now()})
	return u.file.WriteAt(data, off)
}

// until returns how many of the pending writes were made no later than t.
func (u *undoLog) until(t time.Time) int {
	if i := slices.IndexFunc(u.pending, func(w write) bool { return w.at.After(t) }); i >= 0 {
		return i
	}
	return len(u.pending)
}

// commit makes the n oldest writes durable, and so all of the pages that they touch.
func (u *undoLog) commit(n int) {
	for _, w := range u.pending[:n] {
		for page := range w.pages {
			delete(u.dropped, page)
		}
	}
	u.pending = slices.Delete(u.pending, 0, n)
}

// cleared notes that a range of the file was cut off or zeroed, for good.
func (u *undoLog) cleared(from, to int64) {
	u.commit(len(u.pending))
	maps.DeleteFunc(u.dropped, func(page int64, _ []patch) bool { return page+pageSize > from && page < to })
}

// drop gives up the pending writes, as Linux does when a sync fails: see [harness.DiskSync].
// The size of the file becomes durable.
func (u *undoLog) drop() {
	for _, w := range u.pending {
		for page := range w.pages {
			u.dropped[page] = append(u.dropped[page], w.within(page, page+pageSize))
		}
	}
	u.pending = nil
}

// losePower keeps a random prefix of the pending writes and some sectors of the next one. It
// returns how many writes were not durable and how many are gone. A page that was given up
// counts as one.
func (u *undoLog) losePower(rng *rand.Rand) (unsynced, lost int, err error) {
	kept := int(rng.Float64() * float64(len(u.pending)+1)) // the same share, however many they are
	u.commit(kept)
	if len(u.pending) > 0 {
		w := &u.pending[0]
		if tear := (w.off + rng.Int64N(int64(len(w.old)))) / sectorSize * sectorSize; tear > w.off {
			w.patch, w.size = w.within(tear, w.end()), max(w.size, tear)
		}
		for _, later := range slices.Backward(u.pending) {
			err = errors.Join(err, u.restore(later.within(0, w.size)))
		}
		err = errors.Join(err, u.file.Truncate(w.size))
	}
	for _, patches := range u.dropped {
		for _, p := range slices.Backward(patches) {
			err = errors.Join(err, u.restore(p))
		}
	}
	lost = len(u.pending) + len(u.dropped)
	return kept + lost, lost, err
}

func (u *undoLog) restore(p patch) error {
	_, err := u.file.WriteAt(p.old, p.off)
	return err
}
