package replica

import (
	"errors"
	"time"
)

// This file detects corruption before a client does. A record that is never read could stay corrupt until its other
// copies are corrupt too. Anti-entropy does not notice, because its tree was built while the record was intact. The
// node therefore reads all its records continuously, at a low rate, and repairs them as damage.go describes.

// scrubPage is how many records are read for one input.
const scrubPage = 64

// scrubber is the progress of a pass.
type scrubber struct {
	from  uint64 // the first hash of the next page
	at    time.Duration
	stats ScrubStats

	// The state of the current page. It is stored here, and visit is created once, so that continuous scrubbing does
	// not allocate.
	keys       int
	last, next uint64
	damaged    []string
	visit      func(key string, _ Stamp, err error) bool
}

// see visits one record, and reports whether the page continues.
func (p *scrubber) see(key string, _ Stamp, err error) bool {
	h := KeyHash(key)
	if p.keys >= scrubPage && h != p.last {
		p.next = h
		return false
	}
	p.keys++
	p.last = h
	if err != nil {
		p.damaged = append(p.damaged, key)
	}
	return true
}

// ScrubStats counts what scrubbing has done since the start.
type ScrubStats struct {
	Passes uint64 // over all records
	Read   uint64 // records
	Found  uint64 // damaged ones, each time
}

func (r *Replica) ScrubStats() ScrubStats { return r.scrub.stats }

// scrubDeadline returns when scrubTick is due; 0 means never.
func (r *Replica) scrubDeadline() time.Duration {
	if r.cfg.Scrub == 0 || !r.membership.member {
		return 0
	}
	return max(1, r.scrub.at)
}

// scrubTick reads a page, if it is time.
func (r *Replica) scrubTick() {
	p := &r.scrub
	if d := r.scrubDeadline(); d == 0 || d > r.now.Mono {
		return
	}
	if p.visit == nil {
		p.visit = p.see
	}
	p.keys, p.last, p.next, p.damaged = 0, p.from, 0, p.damaged[:0] // next stays 0 on the last page
	err := r.store.Scan(p.from, p.visit)
	p.stats.Read += uint64(p.keys)
	p.stats.Found += uint64(len(p.damaged))
	p.at = r.now.Mono + max(time.Duration(p.keys), 1)*time.Second/time.Duration(r.cfg.Scrub)
	switch {
	case err != nil && !errors.Is(err, ErrGap): // restart the pass later
		p.from, p.at = 0, r.now.Mono+max(time.Second, r.cfg.Timeout)
	case p.next == 0:
		p.stats.Passes++
		p.from, p.at = 0, max(p.at, r.now.Mono+scrubPause)
	default:
		p.from = p.next
	}
	for _, key := range p.damaged {
		r.scrubbed(key)
	}
}

// scrubPause is the minimum time between two passes.
const scrubPause = 100 * time.Millisecond

// scrubbed starts the repair of a damaged record.
func (r *Replica) scrubbed(key string) {
	switch {
	case r.gate.holds(key): // it is being replaced
	case key == viewKey: // a local record, which is restored from memory
		r.out.Damage = append(r.out.Damage, Damage{Key: key})
		rec := r.membership.view.record()
		r.write(key, Record{}, rec)
		r.out.Damage = append(r.out.Damage, Damage{Key: key, Repaired: true, Stamp: rec.Stamp})
	default:
		_, _, _ = r.current(key) // current starts the repair
	}
}
