//go:build !unix

package cputime

import "time"

var start = time.Now()

// used falls back to the elapsed time.
func used() time.Duration { return time.Since(start) }
