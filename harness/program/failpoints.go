package program

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/internal/base/sources"
)

// SetDelay implements [harness.SiteWorld]. The delays also apply to later processes of the node.
func (w *World) SetDelay(_ context.Context, i int, d harness.SiteDelay, lease time.Duration) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	if d.Choose == nil {
		w.loop.Stop(&n.delayLease)
	} else if err := refuse.Lease(lease); err != nil {
		return fmt.Errorf("program: %w", err)
	} else {
		w.loop.Reset(&n.delayLease, lease, func() { n.delay = harness.SiteDelay{} })
	}
	n.delay = d
	return nil
}

// hasFailpoints reports whether a program of the nodes contains a failpoint.
func (w *World) hasFailpoints() bool {
	for _, x := range w.programs {
		if x.HasFailpoints() {
			return true
		}
	}
	return false
}

// searched maps the text of a Program to the function that searches its sources, once.
var searched sync.Map

// checkFailpoints returns an error if the sources of the system's program have no failpoint. It builds
// nothing. Sources that cannot be found pass, because the build reports that.
func checkFailpoints(s harness.System) error {
	system, ok := s.(System)
	if !ok {
		return harness.ErrNoSites
	}
	p := system.Program()
	lacks, _ := searched.LoadOrStore(fmt.Sprint(p), sync.OnceValue(func() bool {
		ctx := context.Background() // the result is shared
		listed, found := build.FindFailpoints(ctx, p)
		if !listed && p.Dir == "" {
			if dir, err := sources.Find(ctx, p.Package); err == nil && dir != "" {
				elsewhere := p
				elsewhere.Dir = dir
				listed, found = build.FindFailpoints(ctx, elsewhere)
			}
		}
		return listed && !found
	}))
	if lacks.(func() bool)() {
		return fmt.Errorf(`%s has no failpoints: add comments of the form "// gofail: var NAME struct{}" `+
			"to its code, or use a plain pause", build.Name(p))
	}
	return nil
}
