// Package call names the calls of assay.Test. In the program world, a second copy of the test serves the
// clients, and must find the call that started it.
package call

import (
	"fmt"
	"sync"
	"testing"

	"github.com/assay-chaos/assay/subject"
)

// Flag passes the name of the call to the client program.
const Flag = "assay.call"

type caller struct {
	test    *testing.T // not its name, which -count repeats
	subject string
}

var (
	mu    sync.Mutex
	calls = map[caller]int{}
)

// Next counts a call that a test makes with a subject of this name, and returns its name.
func Next(t *testing.T, s *subject.Subject) string {
	name := s.Name
	if s.File != "" { // the client program cannot read the name from the file
		name = "(file)"
	}
	mu.Lock()
	defer mu.Unlock()
	c := caller{t, name}
	calls[c]++
	return fmt.Sprintf("%s:%s:%d", t.Name(), name, calls[c])
}
