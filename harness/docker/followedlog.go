//go:build !wasip1

package docker

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// followedLog keeps the log of an adopted container, whose rotation cannot be turned off. It polls, because a stream
// may repeat lines, and does not show whether it has skipped any.
type followedLog struct {
	engine *engine
	id     string

	mu     sync.Mutex
	kept   []byte // the stamped lines before the time next
	latest []byte // those of that time, which are read again because they may be incomplete
	next   int64
	gap    error
}

const followInterval = 250 * time.Millisecond

// follow copies the log until ctx is done.
func (l *followedLog) follow(ctx context.Context) {
	for ctx.Err() == nil {
		began := time.Now()
		_ = l.update(ctx) // read reports what is missing
		// The engine scans the whole log each time, so a long one is read less often.
		time.Sleep(max(followInterval, time.Since(began)))
	}
}

func (l *followedLog) update(ctx context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, err := l.engine.ReadLog(ctx, l.id, backend.LogPart{Since: l.next})
	if err != nil {
		return err
	}

	if at, _, _ := logline.Cut(text); at <= l.next {
		l.latest = nil
	} else if l.latest != nil {
		l.gap = logline.ErrRotated
	}
	for line := range bytes.Lines(text) {
		if at, _, _ := logline.Cut(line); at > l.next {
			l.kept = append(l.kept, l.latest...)
			l.latest = nil
			l.next = at
		}
		l.latest = append(l.latest, line...)
	}
	return nil
}

// read returns the whole log.
func (l *followedLog) read(ctx context.Context) ([]byte, error) {
	err := l.update(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Concat(l.kept, l.latest), cmp.Or(err, l.gap)
}
