package nemesis

import (
	"reflect"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// builtInKinds lists the faults of this package; see docs/development/extend.md. Add a new kind or variant after
// the existing ones, because the order determines what a seed draws.
var builtInKinds = []Kind{
	partitionKind,
	killKind,
	powerKind,
	pauseKind,
	clockKind,
	linkKind,
	diskFaults.withParts(
		eioKind,
		fullKind,
		bitflipKind,
		slowDiskKind,
		zeroKind,
		lyingKind,
		truncateKind,
		rollbackKind,
		hangKind,
	),
	resourceFaults.withParts(
		cpuKind,
		memoryKind,
		descriptorsKind,
	),
	joinKind,
	leaveKind,
	replaceKind,
	actionKind,
	upgradeKind,
}

func init() { registered = slices.Clone(builtInKinds) }

// definitionOf returns the built-in kind or part that defines the type of f. It returns the zero Kind for
// any other type, including one that embeds a built-in fault.
func definitionOf(f harness.Fault) Kind {
	name := f.Kind()
	k := xslices.Find(builtInKinds, func(k Kind) bool { return k.Name == name })
	if k.parts != nil {
		k, _ = k.part(harness.VariantOf(f))
	}
	if k.New == nil || reflect.TypeOf(k.New()) != reflect.TypeOf(f) {
		return Kind{}
	}
	return k
}
