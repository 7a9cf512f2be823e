package replica

import (
	"errors"
	"time"
)

// This file keeps the Merkle trees of anti-entropy consistent with Storage. They are built at start-up and updated on
// every write. A leaf is rebuilt when its damaged record is repaired, and all trees are rebuilt when Storage is
// reopened.

// count replaces a key's old version with the new one in the trees.
func (r *Replica) count(key string, old, now Stamp) {
	h := KeyHash(key)
	if r.repair.whole || h < r.repair.counted {
		r.addSum(key, h, versionSum(h, old)^versionSum(h, now))
	}
}

// addSum adds a difference to the trees that a key is in.
func (r *Replica) addSum(key string, hash, difference uint64) {
	u := r.cfg.rules(key)
	if u.Protocol == CASPaxos {
		return
	}
	if r.repair.alike {
		r.repair.trees[r.cfg.ID].add(hash, difference)
		return
	}
	holders := r.placement.voters(key).all()
	if !holders.has(r.cfg.ID) {
		return // this node is not a replica of the key
	}
	for holders != 0 {
		if n := holders.pop(); n != r.cfg.ID {
			r.repair.trees[n].add(hash, difference)
		}
	}
}

// countOn adds a batch of keys to the Merkle trees, stopping at a leaf boundary.
func (r *Replica) countOn() {
	p := r.repair
	keys, leaf := 0, p.counted
	p.whole = true // unless there is more
	err := r.store.Scan(p.counted, func(key string, s Stamp, err error) bool {
		h := KeyHash(key)
		if keys++; keys > countKeys && h&^leafMask != leaf {
			p.counted, p.whole = h&^leafMask, false
			return false
		}
		leaf = h &^ leafMask
		if err != nil {
			p.stats.Unreadable++
			return true
		}
		r.addSum(key, h, versionSum(h, s))
		return true
	})
	switch {
	case p.unscanned(err): // start over, because the scan's progress is unknown
		p.plant(r.placement)
		p.counted, p.whole = 0, false
		p.wake = r.now.Mono + r.cfg.AntiEntropy
	case !p.whole:
		p.wake = r.now.Mono + countPause
	default: // stagger the nodes' comparisons over one interval
		all := r.placement.nodes()
		rank := (all & (1<<r.cfg.ID - 1)).len()
		p.wake = r.now.Mono + r.cfg.AntiEntropy*time.Duration(rank+1)/time.Duration(all.len())
	}
}

// unscanned reports whether a scan failed. [ErrGap] is not a failure: the unreadable keys count as missing until a peer
// lists them.
func (p *repair) unscanned(err error) bool {
	if errors.Is(err, ErrGap) {
		p.stats.Unreadable++
		return false
	}
	return err != nil
}

// recountLeaf schedules a key's leaf to be rebuilt at the next Tick, when Storage reflects the pending writes.
func (r *Replica) recountLeaf(key string) {
	if r.repair != nil {
		r.repair.recount = append(r.repair.recount, KeyHash(key)&^leafMask)
	}
}

// recountAll schedules all trees to be rebuilt, after a membership change or because Storage may or may not contain
// failed writes.
func (r *Replica) recountAll() {
	p := r.repair
	if p == nil {
		return
	}
	r.repairEnd()
	p.plant(r.placement)
	p.counted, p.whole, p.recount, p.wake = 0, false, nil, 1
}

// recountLeaves rebuilds the leaves that recountLeaf scheduled.
func (r *Replica) recountLeaves() {
	p := r.repair
	for _, leaf := range p.recount {
		if !p.whole && leaf >= p.counted {
			continue // it is still to be counted
		}
		for _, t := range p.trees {
			if t != nil {
				t.add(leaf, t.leaf(leaf)) // makes it 0
			}
		}
		err := r.store.Scan(leaf, func(key string, s Stamp, err error) bool {
			h := KeyHash(key)
			switch {
			case h > leaf|leafMask:
				return false
			case err != nil:
				p.stats.Unreadable++
			default:
				r.addSum(key, h, versionSum(h, s))
			}
			return true
		})
		if p.unscanned(err) {
			r.recountAll()
			return
		}
	}
	p.recount = p.recount[:0]
}
