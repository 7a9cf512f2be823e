//go:build nightly

package conformance

func init() { nightly = true }
