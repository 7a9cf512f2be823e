package PACKAGE

import assayTime "time"

//go:wasmimport sim failpoint
func assayFailpointDelay(name string) (microseconds int32)

// assayFailpoint replaces a gofail comment.
//
//go:noinline
func assayFailpoint(name string) {
	if d := assayFailpointDelay(name); d > 0 {
		assayTime.Sleep(assayTime.Duration(d) * assayTime.Microsecond)
	}
}
