// Package call names the calls of assay.Test. In the world of programs the clients are the
// same test once more, which has to find the call that started them.
package call

import (
	"fmt"
	"sync"
	"testing"
)

// Flag tells the clients' program the name of its call.
const Flag = "assay.call"

type caller struct {
	test    *testing.T // and not its name: with -count a test begins anew
	subject string
}

var (
	mu    sync.Mutex
	calls = map[caller]int{}
)

// Next counts a call that a test makes with a subject of this name, and returns its name.
func Next(t *testing.T, subject string) string {
	mu.Lock()
	defer mu.Unlock()
	c := caller{t, subject}
	calls[c]++
	return fmt.Sprintf("%s:%s:%d", t.Name(), subject, calls[c])
}
