package program

import (
	"errors"

	"github.com/assay-chaos/assay/internal/packaging/sources"
)

// WithClients is a [System] whose clients are in another program than the running one.
type WithClients interface {
	System
	// Clients is a main package that calls assay.Main with the system's subject.
	Clients() Program
}

// clientsOf is the program that has the system's clients: the running one, unless the
// system names another.
func clientsOf(s System) (Program, error) {
	if s, ok := s.(WithClients); ok {
		return s.Clients(), nil
	}
	self := sources.Running()
	if self.Package == "" {
		return Program{}, errors.New("program: the running program does not know its package, which is needed to build its clients: " +
			"build it as a package (go run . or go test ., and not with the names of files)")
	}
	return Program{Package: self.Package, Test: self.Test, Tags: self.Tags}, nil
}
