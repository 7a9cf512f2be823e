package faultfs

import "github.com/assay-chaos/assay/harness"

// TakeHits returns what disk faults have done since the previous call.
func (f *Files) TakeHits() harness.DiskHits {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ledger.TakeHits()
}

// affected notes a call that a fault has affected. The path is as the node sees it.
func (f *Files) affected(effect harness.DiskEffect, file string, offset int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Affected(effect, file, offset)
}

// rotted notes a flipped bit or a zeroed page. The path is from the root.
func (f *Files) rotted(name string, offset int64, zero bool, pageBytes int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Rotted(f.seen(name), offset, zero, pageBytes)
}

// altered notes the hits of an alteration, whose paths are from the root.
func (f *Files) altered(hits []harness.DiskHit) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, hit := range hits {
		hit.File = f.seen(hit.File)
		f.ledger.Damaged(hit)
	}
}
