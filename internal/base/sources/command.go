package sources

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/base/gocmd"
)

// packageNames maps an import path to the name of its package, because every run of a campaign asks for it.
var packageNames sync.Map

// HasCommand reports whether the program's package is a main package. A test binary does not record that,
// so the go command is asked. If it cannot find the package, the result is false, and a build reports the cause.
func (p Program) HasCommand(ctx context.Context) bool {
	if !p.Test {
		return true
	}
	if name, ok := packageNames.Load(p.Package); ok {
		return name == "main"
	}

	name, err := p.packageName(ctx)
	if err != nil {
		return false
	}
	packageNames.Store(p.Package, name)

	return name == "main"
}

// packageName looks for the package where a build does: in the current directory, and then in that of [Find].
func (p Program) packageName(ctx context.Context) (string, error) {
	list := slices.Concat([]string{"list", "-find", "-f", "{{.Name}}"}, p.Flags(), []string{p.Package})
	name, err := gocmd.Go{}.Output(ctx, list...)
	if err != nil {
		if dir, _ := Find(ctx, p.Package); dir != "" {
			name, err = gocmd.Go{Dir: dir}.Output(ctx, list...)
		}
	}

	return strings.TrimSpace(string(name)), err
}
