//go:build !linux

package need

import "errors"

func probeNamespaces() error { return errors.New("only Linux has namespaces") }

func probeUserNamespaces() error { return probeNamespaces() }
