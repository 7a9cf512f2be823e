package faultfs

import "github.com/assay-chaos/assay/harness"

// TakeHits returns what disk faults have done since the previous call.
func (f *Files) TakeHits() harness.DiskHits {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ledger.TakeHits()
}

// Affected records a call that a fault has affected. The path is as the node sees it.
func (f *Files) Affected(effect harness.DiskEffect, file string, offset int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Affected(effect, file, offset)
}

// Damaged records changes to stored data. The paths are relative to the root.
func (f *Files) Damaged(hits ...harness.DiskHit) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, hit := range hits {
		hit.File = f.seen(hit.File)
		f.ledger.Damaged(hit)
	}
}
