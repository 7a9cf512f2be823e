//go:build !unix

package cputime

import "time"

var start = time.Now()

// used is the time on the wall.
func used() time.Duration { return time.Since(start) }
