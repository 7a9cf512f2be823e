package program

import (
	"context"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

var _ harness.AssertionReporter = (*World)(nil)

// Assertions implements [harness.AssertionReporter]. It includes the assertions in the source code
// that no node has reached, unless the programs are those of [Config.Cached].
func (w *World) Assertions(context.Context) *harness.AssertionScan {
	for _, name := range slices.Sorted(maps.Keys(w.programs)) {
		if x := w.programs[name]; w.asserting[x] {
			for _, a := range x.Catalog() {
				w.assertions.Add(a)
			}
		}
	}
	return w.assertions.Scan()
}

// collectAssertions directs the output of a program's Antithesis SDK to the world. A program without
// the SDK, or a container that names its own file, is left as it is.
func (n *node) collectAssertions(c nodespec.Container, x *machine.Executable, p machine.Program) machine.Program {
	if _, own := c.Env[antithesis.EnvOutput]; own || !x.Asserts() {
		return p
	}
	if n.w.asserting == nil {
		n.w.asserting = map[*machine.Executable]bool{}
	}
	n.w.asserting[x] = true
	p.Env = append(p.Env, antithesis.EnvOutput+"="+machine.AssertionsPath)
	p.Assertions = func(now int64, output []byte) { n.w.assertions.Write(n.id, now, output) }
	return p
}
