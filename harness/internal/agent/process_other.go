//go:build !linux

package agent

import "errors"

func newProcesses() (player, error) { return nil, errors.New("resource limits require Linux") }
