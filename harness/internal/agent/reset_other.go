//go:build !linux

package agent

func prepareReset(player) func() error { return func() error { return errNotLinux } }
