// Package cputime reads the processor time of this process.
package cputime

import "time"

// Used returns the user and system time of all threads so far, without that of child processes.
// Outside Unix it returns the elapsed time.
func Used() time.Duration { return used() }
