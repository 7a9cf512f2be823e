package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// A gapKind ranks what was not tested, the largest first.
type gapKind int

const (
	faultGap gapKind = iota
	settingGap
	claimGap
	logGap
	featureGap
	promiseGap
	actionGap
	aimedGap
	variantGap // of a kind of fault
)

// A gap is what one phrase is about.
type gap struct {
	kind  gapKind
	world string
}

func (g gap) compare(other gap) int {
	return cmp.Or(cmp.Compare(g.kind, other.kind), cmp.Compare(g.world, other.world))
}

type nameSet []string

func (s nameSet) merge(other nameSet) nameSet { return union(s, other...) }

// Untested names the [Ledger.Omissions] without their reasons, the largest first. It names worlds if there are several.
func (l *Ledger) Untested() (phrases []string) {
	var names Table[gap, nameSet]
	add := func(kind gapKind, world, name string) { names.add(gap{kind, world}, nameSet{name}) }
	injected, unstarted := map[string][]string{}, l.unstarted()
	for _, o := range l.obligations(Evidence.Decided) {
		injected[o.World] = union(injected[o.World], o.Fault)
	}
	for _, o := range l.Unmet() {
		if o.Fault != NoFault && !slices.Contains(injected[o.World], o.Fault) {
			add(faultGap, o.World, o.Fault)
		} else if !unstarted[o.Scope] {
			add(promiseGap, o.World, faultText(o.Fault))
		}
	}
	for s, c := range l.Counts {
		switch {
		case !l.isMissing(s, c):
		case unstarted[s.Scope]:
			add(settingGap, s.World, label.Setting(l.Subject, s.Setting))
		case s.Topic == Fault && strings.HasPrefix(s.Name, actionPrefix):
			add(actionGap, s.World, s.description())
		case s.Topic == Fault && strings.Contains(s.Name, ":"):
			add(variantGap, s.World, s.Name)
		case s.Topic == Fault && !slices.Contains(injected[s.World], s.Name):
			add(faultGap, s.World, s.Name)
		case s.Topic == Claim, s.Topic == Promise:
			add(claimGap, s.World, s.Name)
		case s.Topic == LogPattern:
			add(logGap, s.World, s.Name)
		case s.Topic == Runs && s.Extra:
			add(aimedGap, s.World, s.description())
		case s.Topic == Runs:
			add(featureGap, s.World, "further seeds")
		default:
			add(featureGap, s.World, s.Name)
		}
	}
	if len(l.Fences) > 0 {
		phrases = append(phrases, "no-crash where a node stopped itself and was restarted")
	}
	for _, g := range names.Keys() {
		phrase := g.kind.phrase(names[g])
		if g.world != "" && len(l.Worlds()) > 1 {
			phrase += " in " + label.ShortWorld(g.world)
		}
		phrases = append(phrases, phrase)
	}
	return append(phrases, l.Omitted...)
}

// OmitsClaims reports whether [Ledger.Untested] names a claim that no run has checked.
func (l *Ledger) OmitsClaims() bool {
	for s, c := range l.Counts {
		if s.Topic == Claim && l.isMissing(s, c) {
			return true
		}
	}
	return false
}

// gapNouns are what a long list of names is counted in.
var gapNouns = map[gapKind]string{
	settingGap: "setting", logGap: "log pattern", actionGap: "action", aimedGap: "situation", variantGap: "fault variant",
}

func (k gapKind) phrase(names []string) string {
	list := textfmt.List(names)
	switch {
	case k == faultGap:
		return list + " faults"
	case k == claimGap, k == featureGap:
		return list
	case k == promiseGap:
		return "some promises under " + list
	case k == actionGap, k == aimedGap, len(names) > 2:
		return examples(names, gapNouns[k], 1)
	}
	return textfmt.Plural(len(names), gapNouns[k]) + " (" + list + ")"
}

// examples counts some phrases and lists the first few. It lists all if only one would be left out.
func examples(phrases []string, noun string, few int) string {
	if len(phrases) <= few+1 {
		return textfmt.List(phrases)
	}
	return textfmt.Plural(len(phrases), noun) + " such as " + textfmt.List(phrases[:few])
}

// Largest joins as many phrases of [Ledger.Untested] as fit a length, and counts the others.
func Largest(phrases []string, length int) string {
	text := strings.Join(phrases, "; ")
	for n := len(phrases) - 1; n > 0 && len(text) > length; n-- {
		text = fmt.Sprintf("%s; and %d more", strings.Join(phrases[:n], "; "), len(phrases)-n)
	}
	return text
}

// Worlds returns the worlds of the obligations.
func (l *Ledger) Worlds() (worlds []string) {
	for o := range l.Evidence {
		worlds = union(worlds, o.World)
	}
	return worlds
}
