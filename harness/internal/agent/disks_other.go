//go:build !linux

package agent

import "errors"

func newDisks() (player, error) { return nil, errors.New("disk faults require Linux") }
