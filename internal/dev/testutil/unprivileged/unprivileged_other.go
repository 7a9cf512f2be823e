//go:build !linux

package unprivileged

import "testing"

// Run skips the test.
func Run(t *testing.T, _ func(*testing.T)) { t.Skip("this test needs Linux") }
