package sut

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/store/client"
)

// Describe returns the key and a label of a simulated message.
//
// Deprecated: Use [System.Describe].
func Describe(msg any) (key, label string) {
	key, label, _ = new(System).Describe(msg)
	return key, label
}

// Wall returns the wall clock of the node at addr.
//
// Deprecated: Use [client.Client.Health].
func (s *System) Wall(ctx context.Context, addr string) (time.Time, error) {
	c := client.New(addr)
	defer c.Close()
	h, err := c.Health(ctx)
	if err != nil {
		return time.Time{}, err
	}
	return time.Unix(0, h.WallNS), nil
}
