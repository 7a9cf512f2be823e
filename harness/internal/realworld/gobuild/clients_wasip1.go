package gobuild

import (
	"context"
	"errors"
)

// ErrClients is the error of every build in a program that was built as the clients of a cluster.
var ErrClients = errors.New("clients cannot build the nodes' programs; the process that runs the cluster builds them")

// Program returns [ErrClients].
func Program(context.Context, string, string, string, []string, ...string) ([]byte, error) {
	return nil, ErrClients
}

// Self returns [ErrClients].
func Self(string) ([]byte, error) { return nil, ErrClients }
