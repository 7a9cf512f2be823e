//go:build !linux

package agent

import "errors"

// fabric exists on Linux only, where agents run.
type fabric struct {
	name, network string
	atNode        bool
}

var errNotLinux = errors.New("agents run in Linux containers only")

func newLinks(string) (player, error) { return nil, errNotLinux }

func (f *fabric) start() (owner bool, err error) { return false, errNotLinux }
func (f *fabric) cut([]CutLink) error            { return errNotLinux }
func (f *fabric) silence(SilenceArgs) error      { return errNotLinux }
func (f *fabric) count() error                   { return errNotLinux }
func (f *fabric) traffic([]TrafficLink) ([]Traffic, error) {
	return nil, errNotLinux
}
func (f *fabric) close() error { return nil }
