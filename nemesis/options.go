package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Option is a word that an entry may have in addition to its variant, at most once and in any
// position: "50ms" and "clients" in "link:delay:50ms:clients". Create one with [OneOf] or as part
// of an [Amount], and list it in [Kind.Options]:
//
//	var delay = Duration("DELAY", time.Millisecond, time.Minute)
//
//	Options: []Option{Target, OneOf("clients"), delay.For("delay", "reorder")},
//	Draw: func(d Draw) harness.Fault {
//		return &Lag{Targets: d.Targets("one"), Clients: d.Has("clients"), By: delay.Or(d, time.Second)}
//	},
type Option struct {
	forms    []string                // for help: the words, or the name of the amount
	variants []string                // the variants that accept it; nil means no restriction
	check    func(word string) error // ErrOtherOption, or what is wrong with the value
}

// ErrOtherOption is returned by the parser of an [Amount] for a word that belongs to a different
// option.
var ErrOtherOption = errors.New("not this option")

// OneOf returns an option of mutually exclusive words. [Draw.Has] reports which was given.
func OneOf(choices ...string) Option {
	return Option{forms: choices, check: func(word string) error {
		if slices.Contains(choices, word) {
			return nil
		}
		return ErrOtherOption
	}}
}

// either returns an option that is one of two, which exclude each other.
func either(a, b Option) Option {
	return Option{forms: slices.Concat(a.forms, b.forms), check: func(word string) error {
		if a.matches(word) {
			return a.check(word)
		}
		return b.check(word)
	}}
}

// For restricts the option to the given variants; "" matches an entry without a variant.
func (o Option) For(variants ...string) Option {
	o.variants = variants
	return o
}

func (o Option) matches(word string) bool { return !errors.Is(o.check(word), ErrOtherOption) }

// Has reports whether word is the entry's variant or one of its options.
func (d Draw) Has(word string) bool { return d.Variant == word || slices.Contains(d.options, word) }

// Amount is an option with a value.
type Amount[T any] struct {
	Option
	parse func(word string) (T, error)
}

// NewAmount returns an option whose value is read by parse. Help shows it as form, such as "DELAY".
// A form with a key, such as "every=PERIOD", distinguishes two amounts of the same unit: the entry
// must include the key, and parse receives only the value. If a word belongs to a different option,
// parse returns [ErrOtherOption]; any other error rejects the entry.
func NewAmount[T any](form string, parse func(text string) (T, error)) Amount[T] {
	key := form[:strings.Index(form, "=")+1]
	a := Amount[T]{parse: func(word string) (none T, err error) {
		if text, ok := strings.CutPrefix(word, key); ok && text != "" {
			return parse(text)
		}
		return none, ErrOtherOption
	}}
	a.Option = Option{forms: []string{form}, check: func(word string) error {
		_, err := a.parse(word)
		return err
	}}
	return a
}

// In returns the entry's value for the option, and whether the entry has one.
func (a Amount[T]) In(d Draw) (value T, ok bool) {
	for _, word := range d.options {
		if v, err := a.parse(word); err == nil {
			return v, true
		}
	}
	return value, false
}

// Or returns the entry's value for the option, or the given default.
func (a Amount[T]) Or(d Draw, usual T) T {
	if v, ok := a.In(d); ok {
		return v
	}
	return usual
}

// Duration returns an amount such as 50ms or -3s, in [least, most].
func Duration(form string, least, most time.Duration) Amount[time.Duration] {
	return ranged(form, least, most, func(d time.Duration) string { return rangecheck.Text(d) }, time.ParseDuration)
}

// Percent returns an amount such as 20%. Its value and its bounds are fractions: 0.2.
func Percent(form string, least, most float64) Amount[float64] {
	show := func(v float64) string { return fmt.Sprintf("%.6g%%", 100*v) }
	return ranged(form, least, most, show, func(text string) (float64, error) {
		number, ok := strings.CutSuffix(text, "%")
		if !ok {
			return 0, ErrOtherOption
		}
		v, err := strconv.ParseFloat(number, 64)
		return v / 100, err
	})
}

// Count returns an amount that is a whole number, in [least, most].
func Count(form string, least, most int) Amount[int] {
	return ranged(form, least, most, strconv.Itoa, strconv.Atoi)
}

// Bytes returns an amount such as 64MiB, in [least, most] bytes.
func Bytes(form string, least, most int64) Amount[int64] {
	return scaled(form, least, most, 1024, "B", "KiB", "MiB", "GiB")
}

// BitRate returns an amount such as 10Mbit, in [least, most] bits per second.
func BitRate(form string, least, most int64) Amount[int64] {
	return scaled(form, least, most, 1000, "bit", "kbit", "Mbit", "Gbit")
}

// scaled returns an amount with case-insensitive units, each of which is step times the previous one.
func scaled(form string, least, most, step int64, units ...string) Amount[int64] {
	show := func(v int64) string {
		i := 0
		for ; v != 0 && v%step == 0 && i < len(units)-1; i++ {
			v /= step
		}
		return fmt.Sprint(v, units[i])
	}
	return ranged(form, least, most, show, func(text string) (int64, error) {
		unit, factor := strings.TrimLeft(text, "0123456789."), 1.0
		for _, u := range units {
			if strings.EqualFold(u, unit) {
				v, err := strconv.ParseFloat(strings.TrimSuffix(text, unit), 64)
				return int64(min(v*factor, 1<<62)), err
			}
			factor *= float64(step)
		}
		return 0, ErrOtherOption
	})
}

// ranged returns an amount with bounds, which help shows with their unit.
func ranged[T cmp.Ordered](form string, least, most T, show func(T) string, parse func(string) (T, error)) Amount[T] {
	bounds := show(least) + " to " + show(most)
	return NewAmount(form+" ("+bounds+")", func(text string) (T, error) {
		v, err := parse(text)
		switch {
		case err != nil:
			return v, ErrOtherOption
		case v >= least && v <= most:
			return v, nil
		}
		return v, fmt.Errorf("%s is out of range: use %s", text, bounds)
	})
}

// optionsOf returns the options of a variant, or of an entry without one if variant is "".
func (k *Kind) optionsOf(variant string) []Option {
	all := k.Options
	if part, ok := k.part(variant); ok {
		all = part.Options
	}
	return slices.DeleteFunc(slices.Clone(all), func(o Option) bool {
		return o.variants != nil && !slices.Contains(o.variants, variant)
	})
}

// acceptedBy is optionsOf with the targets that name a place, which help does not list for each kind.
func (k *Kind) acceptedBy(variant string) []Option {
	all := k.optionsOf(variant)
	if slices.ContainsFunc(all, func(o Option) bool { return o.matches(same) }) {
		return append(all, places...)
	}
	return all
}

// accepts reports whether a word is one of the kind's own variants, or an option of some variant.
func (k *Kind) accepts(word string) bool {
	return slices.Contains(k.Variants, word) ||
		slices.ContainsFunc(append([]string{""}, k.Variants...), func(v string) bool {
			return slices.ContainsFunc(k.acceptedBy(v), func(o Option) bool { return o.matches(word) })
		})
}

// isName reports whether a word can be a variant that the system defines.
func (k *Kind) isName(word string) bool {
	return k.open && !Target.matches(word) && !isPlace(word) && textfmt.CheckName("", word) == nil
}

// spec parses the words that follow the kind's name. A size or "rare" is an option if the entry has another
// variant.
func (k *Kind) spec(fields []string) (Spec, error) {
	s := Spec{Kind: k.Name}
	at := slices.IndexFunc(fields, func(w string) bool {
		return slices.Contains(k.Variants, w) && !Target.matches(w) && w != rare || k.isName(w)
	})
	if at < 0 && slices.Contains(k.Variants, rare) {
		at = slices.Index(fields, rare)
	}
	if at < 0 {
		at = slices.IndexFunc(fields, func(w string) bool { return slices.Contains(k.Variants, w) })
	}
	if at >= 0 {
		s.Variant, fields = fields[at], slices.Delete(slices.Clone(fields), at, at+1)
	}
	s.Options = strings.Join(fields, ":")
	return s, k.checkOptions(s, fields)
}

// With returns the entry with one more option, such as "majority" or "5ms". If the kind does not
// accept the option beside those that the entry has, With returns the entry unchanged and false.
func (s Spec) With(option string) (_ Spec, ok bool) {
	k, err := kindNamed(s.Kind)
	if err != nil {
		return s, false
	}
	words := strings.FieldsFunc(s.Variant+":"+s.Options, func(r rune) bool { return r == ':' })
	extended, err := k.spec(append(words, option))
	extended.When, extended.Limit = s.When, s.Limit
	if err != nil || extended.checkTiming(extended.String()) != nil {
		return s, false
	}
	return extended, true
}

// checkOptions rejects options that the variant does not accept.
func (k *Kind) checkOptions(s Spec, given []string) error {
	options := k.acceptedBy(s.Variant)
	which := func(word string) int {
		return slices.IndexFunc(options, func(o Option) bool { return o.matches(word) })
	}
	said := map[int]string{which(s.Variant): s.Variant}
	for _, word := range given {
		i := which(word)
		if i < 0 {
			return k.noOption(s.Variant, word)
		}
		if err := options[i].check(word); err != nil {
			return fmt.Errorf("fault %s: %w", s, err)
		}
		if said[i] != "" && !nodeTarget.matches(word) {
			return fmt.Errorf("fault %s has both %s and %s: use two entries", s, said[i], word)
		}
		said[i] = word
	}
	d := Draw{Variant: s.Variant, options: given}
	err := placeConflicts(d)
	if err == nil && k.conflicts != nil {
		err = k.conflicts(d)
	}
	if err != nil {
		return fmt.Errorf("fault %s: %w", s, err)
	}
	return nil
}

// noOption returns the error for a word that is not an option of the variant.
func (k *Kind) noOption(variant, word string) error {
	var others, forms []string
	for _, v := range k.Variants {
		if slices.ContainsFunc(k.acceptedBy(v), func(o Option) bool { return o.matches(word) }) {
			others = append(others, k.Name+":"+v)
		}
	}
	for _, o := range k.optionsOf(variant) {
		forms = append(forms, o.forms...)
	}
	s := Spec{Kind: k.Name, Variant: variant}
	switch {
	case variant == "" && others != nil:
		return fmt.Errorf("the option %s of %s needs a variant: %s", word, s, strings.Join(others, ", "))
	case variant == "" && k.Variants != nil && !(strings.Contains(word, "=") && forms != nil):
		return textfmt.Unknown("variant of "+k.Name, word, k.Variants)
	case variant == "" && forms == nil:
		return fmt.Errorf("fault %s has no variants", s)
	case forms == nil:
		return fmt.Errorf("fault %s has no options", s)
	}
	return textfmt.Unknown("option of "+s.String(), word, forms)
}

// optionHelp returns a line with the common options, and a line for each group of variants that have the same
// additional options.
func (k *Kind) optionHelp() (lines []string) {
	all := append([]string{""}, k.Variants...)
	common := k.optionForms("")
	for _, v := range k.Variants {
		common = slices.DeleteFunc(common, func(form string) bool { return !slices.Contains(k.optionForms(v), form) })
	}
	if len(common) > 0 {
		lines = append(lines, "options: "+strings.Join(common, ", "))
	}
	var texts []string
	variants := map[string][]string{}
	for _, v := range all {
		extra := slices.DeleteFunc(k.optionForms(v), func(form string) bool { return slices.Contains(common, form) })
		text := strings.Join(extra, ", ")
		if text != "" && variants[text] == nil {
			texts = append(texts, text)
		}
		variants[text] = append(variants[text], cmp.Or(v, "plain "+k.Name))
	}
	for _, text := range texts {
		lines = append(lines, fmt.Sprintf("options of %s: %s", strings.Join(variants[text], ", "), text))
	}
	return lines
}

// optionForms returns the options of a variant as help shows them.
func (k *Kind) optionForms(variant string) (forms []string) {
	for _, o := range k.optionsOf(variant) {
		if slices.Equal(o.forms, targets) {
			forms = append(forms, "TARGET")
		} else if o.matches(same) {
			forms = append(forms, strings.Join(o.forms, "|")+"|NODE|ROLE|STATE")
		} else {
			forms = append(forms, strings.Join(o.forms, "|"))
		}
	}
	return forms
}
