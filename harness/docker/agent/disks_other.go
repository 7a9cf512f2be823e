//go:build !linux

package agent

import "errors"

func newDisks() (player, error) { return nil, errors.New("disks with faults need Linux") }
