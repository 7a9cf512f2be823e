package harness

import (
	"context"
	"errors"
)

// A DiskHitter is a [World] that records where its disk faults act.
type DiskHitter interface {
	// TakeDiskHits returns what disk faults have done to a node since the previous call. The error is
	// [errors.ErrUnsupported] while the world cannot record that.
	TakeDiskHits(ctx context.Context, node int) (DiskHits, error)
}

// DiskHits are the places that a disk fault acted on.
type DiskHits struct {
	// Hits are the first ones, by node and then in time order. More counts the others.
	Hits []DiskHit `json:"hits"`
	More int       `json:"more,omitempty"`
}

// DiskHit is damage to one place in a file, or all calls on one file that a fault affected in the
// same way.
type DiskHit struct {
	Node   int        `json:"node"`
	Effect DiskEffect `json:"effect"`
	// File is the path as the node sees it. It is empty for a sync of the whole disk in the sim world.
	File string `json:"file"`
	// Offset is the first byte that was damaged, or that the first of the calls addressed. It is
	// [NoOffset] for a call that has none, such as a sync.
	Offset int64 `json:"offset"`
	// Bytes is the length of the damaged range, and 0 for calls.
	Bytes int64 `json:"bytes,omitempty"`
	// Calls counts the calls, and is 0 for damage.
	Calls int `json:"calls,omitempty"`
}

// NoOffset is the Offset of a [DiskHit] that concerns a whole file.
const NoOffset = -1

// DiskEffect is what a fault did to a file.
type DiskEffect string

// The effects of disk faults.
const (
	BitFlipped       DiskEffect = "bit-flip"
	PageZeroed       DiskEffect = "zeroing"
	FileTruncated    DiskEffect = "truncation"
	FileRolledBack   DiskEffect = "rollback"
	ReadFailed       DiskEffect = "read-error"
	WriteFailed      DiskEffect = "write-error"
	SyncFailed       DiskEffect = "sync-error"
	AllocationFailed DiskEffect = "no-space"
	SyncDelayed      DiskEffect = "slow-sync"
	SyncIgnored      DiskEffect = "ignored-sync"
	ReadHung         DiskEffect = "hung-read"
	WriteHung        DiskEffect = "hung-write"
	SyncHung         DiskEffect = "hung-sync"
)

// Failure returns the effect of a failed call.
func (c DiskCall) Failure() DiskEffect {
	return [diskCalls]DiskEffect{ReadFailed, WriteFailed, SyncFailed, AllocationFailed}[c]
}

// Hang returns the effect of a read, write or sync that hangs.
func (c DiskCall) Hang() DiskEffect { return [diskCalls]DiskEffect{ReadHung, WriteHung, SyncHung}[c] }

// hitsFiles are the traits of the faults that have [DiskHits]. Two such faults are never active on one
// node at once, so all hits of a node belong to the fault that has just ended.
const hitsFiles = SlowsDisk | FailsDisk | IgnoresSyncs | Corrupts | Zeroes | Truncates | RollsBack

// takeDiskHits returns where a healed fault has acted, or nil. It takes no simulated time.
func (in *injector) takeDiskHits(ctx context.Context, f Fault, traits Traits) (*DiskHits, error) {
	w, ok := in.world.(DiskHitter)
	if !ok || !traits.Any(hitsFiles) {
		return nil, nil
	}
	var all DiskHits
	for _, node := range f.Nodes() {
		of, err := w.TakeDiskHits(ctx, node)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		for _, hit := range of.Hits {
			hit.Node, hit.File = node, in.secrets.Text(hit.File)
			all.Hits = append(all.Hits, hit)
		}
		all.More += of.More
	}
	if all.Hits == nil {
		return nil, nil
	}
	return &all, nil
}
