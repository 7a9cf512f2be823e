package checkers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// Register adds a claim, which can then be requested like a built-in one. Call it from an init function.
// Its name and aliases take precedence over built-in ones. It panics if the definition is incomplete,
// or if one of its names is "all", "tested" or already registered.
func Register(d Definition) {
	if d.Meaning == "" || d.Checker == nil {
		panic(fmt.Sprintf("checkers: the claim %q needs a meaning and a checker", d.Claim))
	}
	for _, name := range append([]string{string(d.Claim)}, d.Aliases...) {
		if err := textfmt.CheckName("a claim", name); err != nil {
			panic(fmt.Sprintf("checkers: %v", err))
		}
		if name == everyClaim || name == string(Tested) {
			panic(fmt.Sprintf("checkers: the claim name %q is reserved", name))
		}
		if other, taken := named(name); taken && isCustom(other) {
			panic(fmt.Sprintf("checkers: the claim %s cannot be named %q, as %s is", d.Claim, name, other))
		}
	}
	registry = slices.DeleteFunc(registry, func(old Definition) bool { return old.Claim == d.Claim })
	replaced := func(c Claim) bool { return c == d.Claim }
	for i := range registry {
		old := &registry[i]
		old.ImpliedBy = slices.DeleteFunc(slices.Clone(old.ImpliedBy), replaced)
		if !old.custom {
			old.Implies = slices.DeleteFunc(slices.Clone(old.Implies), replaced)
		}
	}
	d.custom = true
	registry = appendLinked(registry, d)
}

// isCustom reports whether a claim is a user's, to which no rule for a built-in claim of that name applies.
func isCustom(c Claim) bool {
	d, _ := Define(c)
	return d.custom
}

// Define returns the definition of a claim, and whether there is one.
func Define(c Claim) (d Definition, ok bool) {
	for i := range registry { // Planning calls this very often, and a definition is too large to copy each one.
		if registry[i].Claim == c {
			return registry[i], true
		}
	}
	return Definition{}, false
}

// Claims returns all claims that can be requested, in table order. It omits Tested, which is checked in
// every run, and the isolation levels that are only partly decided, such as cursor-stability.
func Claims() []Claim { return ClaimsWhere(func(Definition) bool { return true }) }

// ClaimsWhere returns the [Claims] whose definition satisfies keep.
func ClaimsWhere(keep func(Definition) bool) []Claim {
	return registered(func(d *Definition) bool { return !d.bracketed && keep(*d) })
}

func registered(keep func(*Definition) bool) []Claim {
	var all []Claim
	for i := range registry {
		d := &registry[i] // a definition is large, and planners list claims often
		if d.Claim != Tested && keep(d) {
			all = append(all, d.Claim)
		}
	}
	return all
}

// UsualClaims returns the claims that are checked by default.
func UsualClaims() []Claim { return ClaimsWhere(func(d Definition) bool { return d.Usual }) }

// AlwaysClaims returns the claims that are checked in every run, starting with Tested.
func AlwaysClaims() []Claim {
	always := ClaimsWhere(func(d Definition) bool { return d.Always != "" && d.watched == nil })
	return append([]Claim{Tested}, always...)
}

// Watched reports whether the claim is checked in every run that records evidence for it, such as log
// patterns, invariants or assertions. Every setting promises such a claim.
func (d Definition) Watched() bool { return d.watched != nil }

// checkedIn reports whether a claim is checked in a run even if it is not requested.
func (d Definition) checkedIn(a *harness.Account) bool {
	return a != nil && d.Always != "" && (d.watched == nil || d.watched(a))
}

// ClaimsAbout returns the claims that apply to a model, except those that need log patterns, invariants or assertions.
func ClaimsAbout(model string) []Claim {
	return registered(func(d *Definition) bool { return d.ListedFor(model) })
}

// ListedFor reports whether the claim is among the [ClaimsAbout] a model.
func (d Definition) ListedFor(model string) bool {
	return d.Claim != Tested && !d.bracketed && d.watched == nil && d.About(model)
}

// SortClaims returns the claims in table order, without duplicates.
func SortClaims(cs []Claim) []Claim {
	return registered(func(d *Definition) bool { return slices.Contains(cs, d.Claim) })
}

// About reports whether the claim applies to a model, or to [Siblings].
func (d Definition) About(model string) bool {
	if openmodel.Custom(model) && !d.custom {
		return d.Models == nil || d.Claim == Linearizable
	}
	if model == Siblings && !d.custom && slices.Contains(siblingClaims, d.Claim) {
		return true
	}
	return d.Models == nil || slices.Contains(d.Models, model) ||
		d.Claim == Linearizable && openmodel.Named(model) != nil
}

// aboutSiblings leaves it to a user's checker to refuse a history of siblings.
func (d Definition) aboutSiblings() bool { return d.custom || d.About(Siblings) }

// everyClaim stands for several claims in a list.
const everyClaim = "all"

// ParseClaims parses a list of claim names or aliases, such as "linearizable,converges". It keeps their
// order and removes duplicates. The name "all" expands to the argument all.
func ParseClaims(list string, all []Claim) ([]Claim, error) {
	listed, err := textfmt.Names(list)
	if err != nil {
		return nil, err
	}
	var out []Claim
	for _, word := range listed {
		found := all
		if word != everyClaim {
			c, known := named(word)
			if !known || c == Tested {
				if meant := meantClaim(word); meant != "" {
					return nil, fmt.Errorf("unknown claim %q: did you mean %s? See assay help claims", word, meant)
				}
				return nil, textfmt.Unknown("claim", word, append(xslices.Strings(Claims()), everyClaim))
			}
			found = []Claim{c}
		}
		out = xslices.AppendNew(out, found...)
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("no claim given: use at least one of %s", ListClaims(Claims()))
	}
	return out, nil
}

// named returns the claim that has the given name or alias.
func named(name string) (Claim, bool) {
	for _, d := range slices.Backward(registry) { // users' claims first
		if string(d.Claim) == name || slices.Contains(d.Aliases, name) {
			return d.Claim, true
		}
	}
	return "", false
}

// ListClaims formats claims as a list of names.
func ListClaims(cs []Claim) string { return strings.Join(xslices.Strings(cs), ", ") }

// Judgeable returns the claims that can be checked for an input.
func (o JudgeOptions) Judgeable(in Input) []Claim {
	if o.Linearizable.Model == "" && in.History != nil {
		o.Linearizable.Model = ModelOf(in.History)
	}
	siblings := SeveralValues(in.History)
	return ClaimsWhere(func(d Definition) bool {
		if siblings && d.Models != nil && !d.custom {
			return d.aboutSiblings()
		}
		if d.Claim == NoLostWrites && !hasEnding(in) && !system.UsesFinalReads(in) && !slices.Contains(valueModels, o.Linearizable.Model) {
			return false
		}
		if d.Claim == EventuallyCounted && o.Linearizable.Model == ModelCounter && !d.custom {
			return hasEnding(in) || system.UsesFinalReads(in)
		}
		if d.Claim == Converges && system.UsesFinalReads(in) {
			return system.HasSeveralFinalReaders(in.History)
		}
		if d.watched != nil {
			return d.checkedIn(in.Account)
		}
		suits := d.suits == nil || in.History != nil && d.suits(in.History)
		return suits && o.beside(d.Claim) == "" && (d.Models != nil || in.Account != nil)
	})
}

// beside returns why a claim does not apply to the history's model, or "" if it applies or no model was
// named. Operations alone can be ambiguous: reads of an unchanged counter look like reads of a register, and
// reads of balances look like reads of a set.
func (o JudgeOptions) beside(c Claim) string {
	model := o.understanding(c).Model
	if model == "" {
		model = o.Linearizable.Model
	}
	if d, known := Define(c); known && model != "" && !d.About(model) {
		return fmt.Sprintf("the claim %s does not apply to the model %s", c, model)
	}
	return ""
}

// understanding returns the options with which a claim's checker interprets operations.
func (o JudgeOptions) understanding(c Claim) Options {
	if d, _ := Define(c); d.Reading != nil {
		return d.Reading(o)
	}
	return o.Values
}

// checker returns the checker of a claim, nil if there is none.
func (o JudgeOptions) checker(c Claim) Checker {
	d, known := Define(c)
	switch {
	case !known:
		return nil
	case comparesIntervals(d):
		return o.withProgramOrder(o.withRemoves(d))
	}
	return d.Checker(o)
}

// understood normalizes the input for a claim: in the model kv, an absent key equals one that holds "". For a claim
// about the system, a compare-and-set that failed its comparison was served.
func (o JudgeOptions) understood(c Claim, in Input) Input {
	d, _ := Define(c)
	if d.Models != nil {
		in = withoutMisread(in)
	} else if in.History != nil && o.understanding(c).FailedCAS == ObserveFailedCAS {
		in = withMismatches(in)
	}
	if in.History == nil || openmodel.Builtin(o.understanding(c).Model) != ModelKV ||
		c == Linearizable || d.Models == nil {
		return in
	}
	type key struct{ h *history.History }
	return in.Common(key{in.History}, func() any { return withoutEmpty(in) }).(Input)
}

// commonWords maps what people call a guarantee to its claim. A word may end in "consistency" or "consistent".
var commonWords = map[string]Claim{
	"eventual": Converges, "eventually": Converges, "convergence": Converges,
	"strong": Linearizable, "strongly": Linearizable, "atomic": Linearizable, "linearizability": Linearizable,
	"cp": Linearizable, "ap": Available, "availability": Available, "durable": NoLostWrites, "durability": NoLostWrites,
}

// meantClaim returns the claim that an unknown word probably stands for, or "".
func meantClaim(word string) string {
	stem := strings.ToLower(word)
	for _, ending := range []string{"consistency", "consistent"} {
		stem = strings.TrimRight(strings.TrimSuffix(stem, ending), "-_ ")
	}
	if c, ok := commonWords[stem]; ok {
		return string(c)
	}
	return textfmt.Nearest(word, xslices.Strings(Claims()))
}
