package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// Spares returns the number of spare nodes that a cluster of the given size needs for a schedule.
func Spares(nodes int, episodes []harness.Episode) int {
	spares := 0
	for _, e := range episodes {
		if c, ok := e.Fault.(harness.Reconfiguration); ok {
			for _, n := range c.Change().Add {
				spares = max(spares, n+1-nodes)
			}
		}
	}
	return spares
}

// Spec is one entry of a fault list: a kind, with an optional variant, options and timing.
type Spec struct {
	Kind, Variant string
	Options       string // what follows the variant: "sync:all" of "disk:eio:sync:all"
	When          Timing
	Limit         Limit // of its list; see [List]
}

func (s Spec) String() string {
	fields := xslices.Without([]string{s.Kind, s.Variant, s.Options}, "")
	return strings.Join(fields, ":") + s.When.String()
}

// Has reports whether word is the entry's variant or one of its options.
func (s Spec) Has(word string) bool {
	return s.Variant == word || slices.Contains(strings.Split(s.Options, ":"), word)
}

// Variants returns one Spec for each variant that may be drawn for the entry. It returns nil if the
// entry already names a variant.
func (s Spec) Variants() []Spec {
	k, err := kindNamed(s.Kind)
	if err != nil || s.Variant != "" {
		return nil
	}
	var all []Spec
	for _, v := range k.Variants {
		if !slices.Contains(k.OnlyNamed, v) {
			all = append(all, Spec{Kind: s.Kind, Variant: v, Options: s.Options, When: s.When, Limit: s.Limit})
		}
	}
	return all
}

// SpecOf returns a fault's kind and, if the fault reports one, its variant.
func SpecOf(f harness.Fault) Spec { return Spec{Kind: f.Kind(), Variant: harness.VariantOf(f)} }

// Told returns the part of the entry that [SpecOf] can recover from its faults. That part excludes
// options, and variants that are only a size.
func (s Spec) Told() Spec {
	if builtin(s.Kind) == harness.ActionKind {
		return Spec{Kind: s.Kind, Variant: s.Variant}
	}
	k, err := kindNamed(s.Kind)
	reportsVariants := err == nil && (k.VariantNeeds != nil || k.VariantTraits != nil)
	if !reportsVariants || slices.Contains(k.untold, s.Variant) || slices.Contains(sizes, s.Variant) {
		return Spec{Kind: s.Kind}
	}
	return Spec{Kind: s.Kind, Variant: s.Variant}
}

// Overlaps reports whether two entries may produce the same fault. An entry without a variant
// matches every variant of its kind, except that s does not match those in [Kind.OnlyNamed].
// Entries that name different nodes or different roles do not overlap.
func (s Spec) Overlaps(other Spec) bool {
	if k, err := kindNamed(s.Kind); err == nil && s.Variant == "" && slices.Contains(k.OnlyNamed, other.Variant) {
		return false
	}
	return s.Kind == other.Kind && (s.Variant == "" || other.Variant == "" || s.Variant == other.Variant) &&
		!s.elsewhere(other)
}

// Needs returns the capability that the entry requires of a world. It returns "" if there is none,
// or if the capability depends on the variant that is drawn.
func (s Spec) Needs() harness.Capability {
	if s.When.Boot {
		return harness.CanInterruptBoot
	}
	if s.crashesAtSite() {
		return harness.CanAimAtSites
	}
	k, _ := kindNamed(s.Kind) // an unknown kind needs nothing
	return cmp.Or(k.VariantNeeds[s.Variant], k.Needs)
}

// Traits returns the traits of the entry's kind and variant. For an entry without a variant it
// returns the traits of all variants that may be drawn.
func (s Spec) Traits() (all harness.Traits) {
	if s.When.Boot {
		return bootTraits(builtin(s.Kind) == powerKind.Name)
	}
	k, _ := kindNamed(s.Kind) // an unknown kind has no traits
	if s.crashesAtSite() {
		return cmp.Or(k.VariantTraits[s.Variant], k.Traits) | siteTraits
	}
	if s.Variant != "" {
		return cmp.Or(k.VariantTraits[s.Variant], k.Traits)
	}
	for _, v := range k.Variants {
		if !slices.Contains(k.OnlyNamed, v) {
			all |= cmp.Or(k.VariantTraits[v], k.Traits)
		}
	}
	return cmp.Or(all, k.Traits)
}

// traitsOf returns the traits of a fault, including those that depend on its fields.
func traitsOf(f harness.Fault) harness.Traits {
	if a, ok := f.(*Action); ok && a.Restarts != nil {
		return actionTraits | harness.Restarts
	}
	if b, ok := f.(*Boot); ok {
		return bootTraits(b.Power)
	}
	if c, ok := f.(*SiteCrash); ok {
		return c.traits()
	}
	return SpecOf(f).Traits()
}

// Reconfigures reports whether the entry changes the cluster's membership.
func (s Spec) Reconfigures() bool { return s.Needs() == harness.CanReconfigure }

// Leaves reports whether the entry permanently removes a node without replacing it.
func (s Spec) Leaves() bool {
	return s.Traits()&(harness.AddsNode|harness.RemovesNode) == harness.RemovesNode
}

// Parse parses a fault list such as "partition,kill,clock:jump". An empty list and "none" mean no
// faults; "all" means every kind with [Kind.InAll] set. An entry may end in a [Timing], and one
// word of the list may be a [Limit]. Roles and states must be written as role=NAME and state=NAME;
// see [Cluster.Canonical]. The name of an action is its entry's variant; see [Cluster.Check].
func Parse(list string) ([]Spec, error) {
	listed, err := textfmt.Names(list)
	if err != nil {
		return nil, err
	}
	entries, limit, err := cutLimit(listed)
	if err != nil {
		return nil, err
	}
	var specs []Spec
	for _, word := range entries {
		switch word {
		case "none":
			if len(listed) > 1 {
				return nil, fmt.Errorf("the fault list %q combines none with faults: remove none or the faults", list)
			}
			continue
		case "all", "mix":
			for _, k := range Kinds() {
				if k.InAll {
					specs = append(specs, Spec{Kind: k.Name})
				}
			}
			continue
		}
		s, err := parseTimed(word)
		if err != nil {
			return nil, err
		}
		specs = append(specs, s)
	}
	for i, s := range specs {
		specs[i].Limit = limit
		if s.once() && slices.Contains(specs[:i], specs[i]) {
			return nil, fmt.Errorf("fault %s is listed twice, but can occur only once per run", s)
		}
	}
	if err := checkFollowers(specs); err != nil {
		return nil, err
	}
	return specs, nil
}

// List formats specs for [Parse]. An entry that follows a kind not listed before it loses its
// timing.
func List(specs []Spec) string {
	var list []string
	for i, s := range specs {
		if s.orphan(specs[:i]) {
			s.When = Timing{}
		}
		list = append(list, s.String())
	}
	if l := LimitOf(specs); l.Word != "" {
		list = append(list, l.Word)
	}
	return strings.Join(list, ",")
}

// Unlisted returns the kinds of fault that a schedule has and a list lacks, as the list of a shrunk run may.
// It returns nil if the list is invalid.
func Unlisted(list string, schedule []harness.Episode) (kinds []string) {
	listed, err := Parse(list)
	if err != nil {
		return nil
	}

	for _, e := range schedule {
		kind := e.Fault.Kind()
		isListed := slices.ContainsFunc(listed, func(s Spec) bool { return s.Kind == kind })
		if !isListed && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// IsAll reports whether a fault list consists of "all" and at most a limit.
func IsAll(list string) bool {
	listed, _ := textfmt.Names(list) // Parse reports the error
	return slices.Equal(slices.DeleteFunc(listed, isLimit), []string{"all"})
}

// parseSpec reads one entry of a list.
func parseSpec(entry string) (Spec, error) {
	fields := strings.Split(entry, ":")
	if now, ok := renamed[fields[0]]; ok {
		fields = slices.Replace(fields, 0, 1, now.Kind, now.Variant)
	}
	k, err := kindNamed(fields[0])
	if err != nil {
		return Spec{}, cmp.Or(misplaced(fields[0]), err)
	}
	if len(fields) == 1 {
		return Spec{Kind: k.Name}, nil
	}
	return k.spec(fields[1:])
}

// Check returns an error if the world cannot inject the faults of a schedule. The error names the
// missing requirement. Unregistered kinds are not checked.
func Check(w harness.World, episodes []harness.Episode) error {
	for _, e := range episodes {
		k, err := kindNamed(e.Fault.Kind())
		if err != nil {
			continue
		}
		if s := SpecOf(e.Fault); s.Needs() != "" {
			if err := w.Supports(s.Needs()); err != nil {
				return fmt.Errorf("%s does not support the fault %s: %w", label.World(w.Name()), s, err)
			}
		}
		if e.Aim != nil {
			if err := e.Aim.Check(w.System()); err != nil {
				return fmt.Errorf("fault %s:%s: %w", k.Name, e.Aim.Target(), err)
			}
		}
		if f, ok := e.Fault.(interface{ checkWorld(harness.World) error }); ok {
			if err := f.checkWorld(w); err != nil {
				return fmt.Errorf("fault %s: %w", k.Name, err)
			}
		}
		if spares := Spares(w.Nodes(), episodes); spares > w.Spares() {
			return fmt.Errorf("the %s world has too few spare nodes for the fault %s: %d nodes join a cluster of %d, "+
				"but there are %d spares: use the number that nemesis.Spares returns",
				w.Name(), k.Name, spares, w.Nodes(), w.Spares())
		}
	}
	return nil
}

// nodeList writes nodes as "n0 n2".
func nodeList(nodes []int) string {
	names := xslices.Map(nodes, func(n int) string { return fmt.Sprintf("n%d", n) })
	return strings.Join(names, " ")
}

// each calls f concurrently for every node and its index, and joins the errors.
func each(ctx context.Context, w harness.World, nodes []int, f func(ctx context.Context, i, node int) error) error {
	return w.All(ctx, len(nodes), func(ctx context.Context, i int) error {
		if err := f(ctx, i, nodes[i]); err != nil {
			return fmt.Errorf("n%d: %w", nodes[i], err)
		}
		return nil
	})
}

// proved returns the evidence if err is nil, and otherwise the error.
func proved(err error, evidence string) (string, error) {
	if err != nil {
		return "", err
	}
	return evidence, nil
}
