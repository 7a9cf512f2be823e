package nemesis

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Kind describes a type of fault that a schedule can draw. See [Register].
type Kind struct {
	Name     string   // in --nemesis, in histories and in stored schedules
	Doc      string   // one line of help text
	Variants []string // NAME:VARIANT in --nemesis; may be nil
	// OnlyNamed lists the variants that are drawn only when an entry names them.
	OnlyNamed []string
	// Options lists what may follow the variant: NAME:VARIANT:OPTION:OPTION.
	Options []Option
	// Needs is the capability that the kind requires of a world, or "" for none.
	Needs harness.Capability
	// VariantNeeds overrides Needs for some variants. The faults of such a kind report their variant
	// with a method Variant() string, unless it is a size (see [Draw.Targets]).
	VariantNeeds map[string]harness.Capability
	// Traits describe the fault to schedules, checkers, reports and hunts. Declare all of its
	// effects or none: what the reference store is expected to survive is derived from them.
	Traits harness.Traits
	// VariantTraits are the traits that some variants have instead. As with VariantNeeds, the
	// faults of such a kind report their variant.
	VariantTraits map[string]harness.Traits
	// On is the resource that the fault acts on. A schedule never overlaps two faults on one resource,
	// because they could not be verified separately. If On is none of the defined resources, no two
	// faults of this kind overlap.
	On Resource
	// Stops is true if the target nodes run no process during the fault.
	Stops bool
	// Once limits the kind to one episode per schedule.
	Once bool
	// InAll includes the kind in "all". Set it only if the fault applies to every system.
	InAll bool
	// Draw creates a fault on nodes in d.Free, or returns nil if there are too few. The result must
	// depend only on d.
	Draw func(d Draw) harness.Fault
	// New returns an empty fault into which a stored one is decoded. A fault is stored as the JSON of
	// its exported fields. If it has a method Validate() error, [Decode] calls it.
	New func() harness.Fault

	custom    bool               // added by Register
	synonym   string             // another name for it in fault lists
	parts     []Kind             // the definitions of its variants; see withParts
	onlyNamed bool               // this part is drawn only when an entry names it
	untold    []string           // variants that its faults do not report, despite VariantNeeds
	open      bool               // its variants are names that the system defines
	conflicts func(d Draw) error // rejects incompatible options; may be nil
	// move returns a copy of a fault on other nodes, for use when its own have stopped permanently. It is
	// nil if the fault cannot be moved. See mover.
	move func(f harness.Fault, nodes []int) harness.Fault
}

// withParts returns the kind with variants that are each defined by a Kind of their own. A part that
// silently loses acknowledged data is drawn only when it is named.
func (k Kind) withParts(parts ...Kind) Kind {
	k.parts = parts
	k.VariantNeeds = map[string]harness.Capability{}
	k.VariantTraits = map[string]harness.Traits{}
	for _, p := range parts {
		k.Variants = append(k.Variants, p.Name)
		k.VariantNeeds[p.Name] = p.Needs
		k.VariantTraits[p.Name] = p.Traits
		if p.onlyNamed || p.Traits.Any(forgetting) {
			k.OnlyNamed = append(k.OnlyNamed, p.Name)
		}
	}
	return k
}

// as returns the definition of one of the kind's variants.
func (k *Kind) as(variant string) (Kind, error) {
	part, ok := k.part(variant)
	if !ok {
		return part, textfmt.Unknown("variant of "+k.Name, variant, k.Variants)
	}
	return part, nil
}

// part is like [Kind.as], but avoids the error's costly search for similar names.
func (k *Kind) part(variant string) (Kind, bool) {
	i := slices.Index(k.Variants, variant)
	switch {
	case i < 0:
		return Kind{}, false
	case k.parts == nil:
		return *k, true
	}
	part := k.parts[i]
	part.Name = k.Name
	return part, true
}

// renamed maps former kinds to the variants that replaced them. Fault lists and stored schedules may still
// use them.
var renamed = map[string]Spec{
	"bitflip":  {Kind: diskKind, Variant: bitflipKind.Name},
	"slowdisk": {Kind: diskKind, Variant: slowDiskKind.Name},
}

// Resource is what a fault acts on.
type Resource string

// The resources.
const (
	Process Resource = "process" // the process of each target node
	Disk    Resource = "disk"    // the disk of each target node
	Network Resource = "network" // the links between all nodes
	Machine Resource = "machine" // the process and the disk of each target node
)

// ofNode reports whether r belongs to a single node.
func (r Resource) ofNode() bool { return r == Process || r == Disk || r == Machine }

// shares reports whether two faults on one node would act on the same part of it.
func (r Resource) shares(other Resource) bool {
	return r.ofNode() && other.ofNode() && (r == other || r == Machine || other == Machine)
}

// registered are all kinds, in the order of [Kinds].
var registered []Kind

// Register adds a fault kind, which can then be named in --nemesis, listed in help, scheduled,
// stored and replayed. Call it from an init function. It replaces a built-in kind of the same name,
// and panics if the kind is invalid or another package has registered the name.
func Register(k Kind) {
	if err := k.usable(); err != nil {
		panic(fmt.Sprintf("nemesis.Register: %v", err))
	}
	k.custom = true
	registered = slices.DeleteFunc(registered, func(other Kind) bool { return other.Name == k.Name })
	registered = append(registered, k)
	delete(renamed, k.Name)
	custom := registered[slices.IndexFunc(registered, func(k Kind) bool { return k.custom }):]
	slices.SortFunc(custom, func(a, b Kind) int { return cmp.Compare(a.Name, b.Name) })
}

// builtin returns name, for comparison with the names of built-in kinds, or "" if a user's kind has it.
func builtin(name string) string {
	for i := range registered {
		if k := &registered[i]; k.custom && k.Name == name {
			return ""
		}
	}
	return name
}

func (k *Kind) usable() error {
	for _, word := range append([]string{k.Name}, k.Variants...) {
		if err := textfmt.CheckName("a fault kind", word); err != nil {
			return err
		}
	}
	for _, variant := range slices.Sorted(maps.Keys(k.VariantTraits)) {
		if !slices.Contains(k.Variants, variant) {
			return fmt.Errorf("fault kind %q has traits for %q, which is not one of its Variants", k.Name, variant)
		}
	}
	switch {
	case slices.Contains([]string{"all", "mix", "none", survivable, beyond}, k.Name):
		return fmt.Errorf("the name %q is reserved in --nemesis: rename the fault kind", k.Name)
	case builtin(k.Name) == "":
		return fmt.Errorf("two fault kinds are named %q: rename one of them", k.Name)
	case k.parts == nil && (k.Draw == nil || k.New == nil):
		return fmt.Errorf("fault kind %q needs both Draw and New", k.Name)
	}
	return nil
}

// Kinds returns all registered kinds: the built-in ones in a fixed order, then the others sorted by
// name.
func Kinds() []Kind { return slices.Clone(registered) }

// Help returns help text that lists each kind with its variants and options.
func Help() string {
	var b strings.Builder
	for _, k := range registered {
		fmt.Fprintf(&b, "  %-9s  %s\n", starred(k.Name, !k.InAll), k.Doc)
		for _, line := range slices.Concat(k.synonymHelp(), k.variantHelp(), k.optionHelp()) {
			fmt.Fprintf(&b, "  %-12s %s\n", "", line)
		}
	}
	fmt.Fprintf(&b, "\n* Used only when named explicitly.\nTARGET is %s, nodes (n0 or n0:n2),\n"+
		"a zone, a role or a state.\n",
		strings.Join(targets, "|"))
	return b.String()
}

// variantHelp returns a line with the variants, if there are any.
func (k *Kind) variantHelp() []string {
	if k.Variants == nil {
		return nil
	}
	names := xslices.Map(k.Variants, func(v string) string { return starred(v, slices.Contains(k.OnlyNamed, v)) })
	return []string{"variants: " + strings.Join(names, ", ")}
}

func starred(name string, onlyNamed bool) string {
	if onlyNamed {
		return name + "*"
	}
	return name
}

// misplaced returns an error for a keyword or variant that is used as a kind, and nil for any other word.
func misplaced(word string) error {
	if word == "all" || word == "none" || isLimit(word) {
		return fmt.Errorf("%s accepts no options or timing: add them to each fault, as in kill:one@2s", word)
	}
	var meant []string
	for _, k := range registered {
		if slices.Contains(k.Variants, word) {
			meant = append(meant, k.Name+":"+word)
		}
	}
	if meant == nil {
		return nil
	}
	return fmt.Errorf("%s is a variant: use %s", word, strings.Join(meant, " or "))
}

// commonWords maps what people call faults to their names.
var commonWords = map[string]string{
	"clock-skew": "clock", "clock-drift": "clock:drift", "time": "clock",
	"network-partition": "partition", "network": "partition", "split": "partition", "split-brain": "partition",
	"isolate": "partition:one", "node-crash": "kill", "restart": "kill", "power-loss": "power", "freeze": "pause",
	"latency": "link:delay", "packet-loss": "link:loss", "disk-full": "disk:full",
}

func kindNamed(name string) (Kind, error) {
	for i := range registered {
		if registered[i].Name == name {
			return registered[i], nil
		}
	}
	if meant, ok := commonWords[strings.ToLower(name)]; ok {
		return Kind{}, fmt.Errorf("unknown fault %q: did you mean %s?", name, meant)
	}
	names := xslices.Map(registered, func(k Kind) string { return k.Name })
	return Kind{}, textfmt.Unknown("fault", name, append(names, "all", "none", survivable, beyond))
}

// Draw is the input of [Kind.Draw].
type Draw struct {
	// Rand is the only permitted source of randomness.
	Rand    *rand.Rand
	ID      string // identifies the episode; unique within the schedule
	Variant string // "" for any
	// Members lists the cluster's nodes, including any that join or leave during the episode. Free
	// lists the members that the fault may target. Both are in ascending order.
	Members, Free []int
	Size          int // the number of members, excluding any that join or leave
	Spare         int // the next node that may join

	options  []string                  // the words that follow the variant
	chosen   []int                     // the free nodes that the target selects; nil if it is a size
	among    []int                     // the members to draw from and to count; nil: all
	action   *harness.Action           // the action to perform, for the kind action
	outdated []int                     // the nodes that are not upgraded yet
	possible func(variant string) bool // nil means that all variants are possible
}

// Choose returns the entry's variant. If the entry names none, Choose draws one of the given
// variants that is possible in this run, or returns "" if none is.
func (d Draw) Choose(variants ...string) string {
	if d.Variant != "" {
		return d.Variant
	}
	variants = slices.DeleteFunc(slices.Clone(variants), func(v string) bool {
		return d.possible != nil && !d.possible(v)
	})
	if len(variants) == 0 {
		return ""
	}
	return variants[d.Rand.IntN(len(variants))]
}

// Pick draws k free nodes in ascending order, or returns nil if there are too few. If the target is not
// just a size, it draws only from the nodes that the target selects.
func (d Draw) Pick(k int) []int {
	if d.chosen != nil {
		d.Free = d.chosen
	} else if d.among != nil {
		d.Free = common(d.Free, d.among)
	}
	if k < 1 || k > len(d.Free) {
		return nil
	}
	p := slices.Clone(d.Free)
	d.Rand.Shuffle(len(p), func(i, j int) { p[i], p[j] = p[j], p[i] })
	p = p[:k]
	slices.Sort(p)
	return p
}

// sizes are the variants that select a number of nodes; see [Draw.Targets].
var sizes = []string{"one", "minority", "majority", "all"}

// Target returns the target that the entry names, as its variant or as the option [Target]. It
// returns "" if the entry names none.
func (d Draw) Target() string {
	if i := slices.IndexFunc(d.options, isPlace); i >= 0 {
		return d.options[i]
	}
	return d.sizeOrAim()
}

// sizeOrAim is Target without the targets that name a place.
func (d Draw) sizeOrAim() string {
	if i := slices.IndexFunc(targets, d.Has); i >= 0 {
		return targets[i]
	}
	if d.namesGroup() {
		return "all"
	}
	return ""
}

// Targets draws free nodes, in ascending order, for the entry's target: one, minority, majority,
// all, leader, same, nodes, a zone, a role or a state. If the entry names no target, one of the given
// variants is drawn. Targets returns nil if too few nodes are free.
func (d Draw) Targets(variants ...string) []int {
	if d.chosen != nil {
		return slices.Clone(d.chosen)
	}
	variant := d.sizeOrAim()
	if variant == "" {
		variant = variants[d.Rand.IntN(len(variants))]
	}
	if d.among != nil {
		d.Free, d.Size = common(d.Free, d.among), len(d.among)
	}
	switch variant {
	case leader, same:
		return nil // no node was chosen
	case "minority":
		return d.Pick(min(max(minority(d.Size), 1), max(len(d.Free), 1)))
	case "majority":
		return d.Pick(d.Size/2 + 1)
	case "all":
		return d.Pick(d.Size)
	}
	return d.Pick(1)
}

// Between draws a duration in [lo, hi).
func (d Draw) Between(lo, hi time.Duration) time.Duration {
	return lo + time.Duration(d.Rand.Int64N(int64(hi-lo)))
}

// minority is the greatest number of nodes that leaves a majority.
func minority(nodes int) int { return (nodes - 1) / 2 }
