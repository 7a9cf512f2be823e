package program

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/internal/base/sources"
)

// WithClients is a [System] whose clients are in a different program from the running one.
type WithClients interface {
	System
	// Clients returns a main package that calls assay.Main with the system's subject. Without a Package,
	// the running program is used. The package need not define the test's workload or faults, unless
	// the setting's Deploy function chooses clients by more than the workload's name.
	Clients() Program
}

// clientsOf returns the client programs to try: the running one, unless the system names another. They include
// the servers' fixes, since both may import the same module.
func clientsOf(ctx context.Context, s System, servers []Program, args []string) ([]Program, error) {
	var fixes []Fix
	for _, p := range servers {
		fixes = append(fixes, build.Optional(p.Fixes)...)
	}
	if s, ok := s.(WithClients); ok && s.Clients().Package != "" {
		p := s.Clients()
		p.Fixes = slices.Concat(p.Fixes, fixes)
		return []Program{p}, nil
	}
	self := sources.Running()
	if self.Package == "" {
		return nil, errors.New("program: the clients cannot be built, " +
			"because the running program does not record its package: " +
			"build it as a package (go run . or go test .), not from file names")
	}
	command := Program{Package: self.Package, Tags: self.Tags, Fixes: fixes}
	test := command
	test.Test = true

	// A main package has a command and a test binary. The arguments show which one is meant.
	selectsTest := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-test.run") })
	switch {
	case !self.HasCommand(ctx):
		return []Program{test}, nil
	case selectsTest:
		return []Program{test, command}, nil // the tests may import packages that do not build for wasip1
	}

	return []Program{command}, nil
}
