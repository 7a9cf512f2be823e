package build

import (
	"context"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/pin"
)

// pinVersions makes later commands use the program's Versions, through files in the directory work.
// It adds flags to p.
func (e *goEnv) pinVersions(ctx context.Context, p *Program, work string) (err error) {
	if len(p.Versions) == 0 {
		return nil
	}
	b := pin.Build{Dir: e.dir, Args: append([]string{"-tags=" + strings.Join(p.Tags, ",")}, p.Flags...)}
	if p.Test {
		b.Args = append(b.Args, "-test")
	}
	b.Args = append(b.Args, p.Package)
	if e.alone {
		b.Env = []string{"GOWORK=off"}
	}
	if e.pinned, err = pin.Versions(ctx, b, p.Versions, work); err != nil {
		return err
	}
	p.Flags = slices.Concat(p.Flags, e.pinned.Flags())
	return nil
}
