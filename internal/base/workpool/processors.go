package workpool

import (
	"context"
	"runtime"
	"sync"
)

var processors = sync.OnceValue(func() chan struct{} { return make(chan struct{}, runtime.GOMAXPROCS(0)) })

// TakeProcessor waits until one of the processors is not taken, so that independent pools can share them without
// holding the memory of more jobs than can make progress. The caller must not take a second one before release.
func TakeProcessor(ctx context.Context) (release func(), err error) {
	select {
	case processors() <- struct{}{}:
		return func() { <-processors() }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
