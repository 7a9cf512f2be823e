package gotest

import (
	"flag"
	"os"
	"sync"
)

// preventCaching keeps go test from reusing this process's result. Its cache tracks only variables and the module's
// files, so it would miss a new image or a newly installed server.
func (k *test) preventCaching() {
	if err := discardInputLog(); err != nil {
		k.print("go test may reuse this result after the store has changed, so run it with -count=1: " + err.Error())
	}
}

// discardInputLog replaces the file in which package testing lists the test's inputs with an empty one. The go command
// caches no result without that list, and offers no other way to opt out.
var discardInputLog = sync.OnceValue(func() error {
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" {
		return nil
	}
	if err := os.Remove(log.Value.String()); err != nil {
		return err
	}
	return os.WriteFile(log.Value.String(), nil, 0o600)
})
