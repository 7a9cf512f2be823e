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
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Kind is one sort of fault that a schedule can draw.
type Kind struct {
	Name     string   // in --nemesis, in histories and in stored schedules
	Doc      string   // one line of --help
	Variants []string // NAME:VARIANT in --nemesis; nil: it has none
	// OnlyNamed are those of the variants that are never drawn for NAME alone.
	OnlyNamed []string
	// Options are what an entry may say beside its variant: NAME:VARIANT:OPTION:OPTION.
	Options []Option
	// Needs is what a world must be able to do; "": any world will do.
	Needs harness.Capability
	// VariantNeeds is what some variants need instead. All faults of such a kind tell which
	// variant they are by a method Variant() string, unless that is a size, see [Draw.Targets].
	VariantNeeds map[string]harness.Capability
	// Traits describe the fault to schedules, checkers, reports and hunts. Declare all of its
	// effects or none: what the reference store is expected to survive is derived from them.
	Traits harness.Traits
	// VariantTraits are the traits that some variants have instead. As with VariantNeeds, the
	// faults of such a kind report their variant.
	VariantTraits map[string]harness.Traits
	// On is what the fault acts on. A schedule never lets two faults act on the same
	// thing at a time, since their proofs would contradict each other: on the process or
	// the disk of one node, or on the network. Where it is none of these, no two faults
	// of the kind overlap.
	On Resource
	// Stops says that no process of its nodes runs meanwhile.
	Stops bool
	// Once says that a schedule has one episode of it at most.
	Once bool
	// InAll says that "all" means it too: any system can be put under it.
	InAll bool
	// Draw makes a fault. It may use the free nodes only, and returns nil if they are
	// too few. It must depend on nothing but what it is given.
	Draw func(d Draw) harness.Fault
	// New returns an empty fault for a stored one to be decoded into. What is stored
	// are the fault's exported fields, as JSON. A fault that has a method
	// Validate() error is refused where that returns an error.
	New func() harness.Fault

	parts     []Kind             // see kindOf
	untold    []string           // variants that its faults do not tell, despite VariantNeeds
	conflicts func(d Draw) error // refuses options that do not go together; may be nil
}

// kindOf makes a kind whose variants have nothing in common but its name. Each of them is
// described as a kind is, and is drawn, planned and read back by that description.
func kindOf(name, doc string, parts ...Kind) Kind {
	k := Kind{Name: name, Doc: doc, VariantNeeds: map[string]harness.Capability{}, VariantTraits: map[string]harness.Traits{}, parts: parts}
	for _, p := range parts {
		k.Variants = append(k.Variants, p.Name)
		k.VariantNeeds[p.Name] = p.Needs
		k.VariantTraits[p.Name] = p.Traits
	}
	return k
}

// as returns what holds of the kind in one of its variants.
func (k *Kind) as(variant string) (Kind, error) {
	part, ok := k.part(variant)
	if !ok {
		return part, textfmt.Unknown("variant of "+k.Name, variant, k.Variants)
	}
	return part, nil
}

// part is as without the error, whose search for similar names is costly.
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

// renamed are kinds that have become variants. Lists and stored schedules may have them.
var renamed = map[string]Spec{
	"bitflip":  {Kind: diskKind, Variant: bitflipKind.Name},
	"slowdisk": {Kind: diskKind, Variant: slowDiskKind.Name},
}

// Resource is what a kind of fault acts on.
type Resource string

// What a fault can act on.
const (
	Process Resource = "process" // of each of its nodes
	Disk    Resource = "disk"    // of each of its nodes
	Network Resource = "network" // between any nodes
	Machine Resource = "machine" // both the process and the disk of each of its nodes
)

// ofNode reports whether it is a part of a node.
func (r Resource) ofNode() bool { return r == Process || r == Disk || r == Machine }

// shares reports whether two faults on one node would act on the same part of it.
func (r Resource) shares(other Resource) bool {
	return r.ofNode() && other.ofNode() && (r == other || r == Machine || other == Machine)
}

// registered are all kinds, in the order of [Kinds].
var registered []Kind

// builtIn is the order of the kinds of this package. What a seed draws for "all" rests
// on it.
var builtIn = []string{"partition", "kill", "power", "pause", "clock", "link", diskKind, resourceKind, joins, leaves, replaces}

// Register adds a kind of fault: it can be named in --nemesis and is listed in --help,
// schedules draw it from their seed, and it is stored and replayed with them. It is
// called from an init function of the file that defines the kind, and panics if the kind
// cannot be used or there is another one of its name.
func Register(k Kind) {
	if err := k.usable(); err != nil {
		panic(fmt.Sprintf("nemesis.Register: %v", err))
	}
	registered = append(registered, k)
	place := func(k Kind) int {
		if i := slices.Index(builtIn, k.Name); i >= 0 {
			return i
		}
		return len(builtIn)
	}
	slices.SortFunc(registered, func(a, b Kind) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a.Name, b.Name))
	})
}

func (k *Kind) usable() error {
	for _, word := range append([]string{k.Name}, k.Variants...) {
		if err := textfmt.CheckName("a kind of fault", word); err != nil {
			return err
		}
	}
	for _, variant := range slices.Sorted(maps.Keys(k.VariantTraits)) {
		if !slices.Contains(k.Variants, variant) {
			return fmt.Errorf("the kind of fault %q has traits for %q, which is not one of its Variants", k.Name, variant)
		}
	}
	switch {
	case slices.Contains([]string{"all", "mix", "none", survivable, beyond}, k.Name):
		return fmt.Errorf("no kind of fault can be called %q, which has another meaning in --nemesis", k.Name)
	case slices.ContainsFunc(registered, func(other Kind) bool { return other.Name == k.Name }):
		return fmt.Errorf("two kinds of fault are called %q: rename one of them", k.Name)
	case k.parts == nil && (k.Draw == nil || k.New == nil):
		return fmt.Errorf("the kind of fault %q needs both Draw and New", k.Name)
	}
	return nil
}

// Kinds returns all kinds of faults: those of this package, in the order in which they
// are documented, and then the others by name.
func Kinds() []Kind { return slices.Clone(registered) }

// Help returns a block on each kind and a legend, for --help.
func Help() string {
	var b strings.Builder
	for _, k := range registered {
		fmt.Fprintf(&b, "  %-9s  %s\n", starred(k.Name, !k.InAll), k.Doc)
		for _, line := range slices.Concat(k.variantHelp(), k.optionHelp()) {
			fmt.Fprintf(&b, "  %-12s %s\n", "", line)
		}
	}
	fmt.Fprintf(&b, "\n* Only when it is named. A TARGET is %s.\n", strings.Join(targets, "|"))
	return b.String()
}

// variantHelp returns a line with the variants, if there are any.
func (k *Kind) variantHelp() []string {
	if k.Variants == nil {
		return nil
	}
	var names []string
	for _, v := range k.Variants {
		names = append(names, starred(v, slices.Contains(k.OnlyNamed, v)))
	}
	return []string{"variants: " + strings.Join(names, ", ")}
}

func starred(name string, onlyNamed bool) string {
	if onlyNamed {
		return name + "*"
	}
	return name
}

// misplaced explains a word that is known, and stands where a kind has to. It is nil for others.
func misplaced(word string) error {
	if word == "all" || word == "none" || isLimit(word) {
		return fmt.Errorf("%s takes no options and no times: give them to each kind, as in kill:one@2s", word)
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
	return fmt.Errorf("%s is a variant: write %s", word, strings.Join(meant, " or "))
}

func kindNamed(name string) (Kind, error) {
	for i := range registered {
		if registered[i].Name == name {
			return registered[i], nil
		}
	}
	var names []string
	for _, k := range registered {
		names = append(names, k.Name)
	}
	return Kind{}, textfmt.Unknown("fault", name, append(names, "all", "none", survivable, beyond))
}

// Draw is what a kind may use to draw a fault.
type Draw struct {
	// Rand decides everything that is left to chance.
	Rand    *rand.Rand
	ID      string // of the episode; no other one of the schedule has it
	Variant string // "" for any
	// Members are the nodes of the cluster, ascending, with those that join or leave
	// meanwhile. Free are those of them that the fault may strike, ascending.
	Members, Free []int
	Size          int // of the cluster, without those that join or leave meanwhile
	Spare         int // the next node that may join

	options  []string                  // that follow the variant
	chosen   []int                     // the free nodes that the target stands for; nil: it is a size
	possible func(variant string) bool // nil: every one is
}

// Choose returns the variant that was asked for. Without one it draws one of the given
// ones that is possible in this run, and returns "" if none is.
func (d Draw) Choose(variants ...string) string {
	if d.Variant != "" {
		return d.Variant
	}
	variants = slices.DeleteFunc(slices.Clone(variants), func(v string) bool { return d.possible != nil && !d.possible(v) })
	if len(variants) == 0 {
		return ""
	}
	return variants[d.Rand.IntN(len(variants))]
}

// Pick draws k of the free nodes, ascending; nil if there are fewer. With the target leader or
// same it draws among the nodes that this stands for.
func (d Draw) Pick(k int) []int {
	if d.chosen != nil {
		d.Free = d.chosen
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

// sizes are the variants of faults that strike any number of nodes, see [Draw.Targets].
var sizes = []string{"one", "minority", "majority", "all"}

// Target returns whom the entry says to strike, by its variant or by the option [Target]; ""
// if it does not say.
func (d Draw) Target() string {
	if i := slices.IndexFunc(targets, d.Has); i >= 0 {
		return targets[i]
	}
	return ""
}

// Targets draws free nodes, ascending: those that [Draw.Target] says, which is one, minority,
// majority, all, leader or same. If it says nothing, one of the given ones is drawn. It returns
// nil if there are too few.
func (d Draw) Targets(variants ...string) []int {
	variant := d.Target()
	if variant == "" {
		variant = variants[d.Rand.IntN(len(variants))]
	}
	switch variant {
	case leader, same:
		return slices.Clone(d.chosen)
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
