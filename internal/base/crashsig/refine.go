package crashsig

import (
	"cmp"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const (
	// refinement separates a signature from the fatal message that [Refine] has added.
	refinement = "; caused by: "
	// refinedWidth is how many characters of that message count. It is well below the width of a quotation, which
	// ends at a word that depends on the lengths of the message's values.
	refinedWidth = 120
)

// Refine adds a fatal message, without its values, to a signature whose own line does not name the cause. That line
// stays, because earlier releases have stored it.
func Refine(signature, message string) string {
	return signature + refinement + textfmt.Clip(singleSpaced(message), refinedWidth)
}

// Covers reports whether two normalized signatures describe one crash. The first may come from a release that did not
// refine it.
func Covers(stored, other string) bool {
	a, b := parse(stored), parse(other)
	if a.message == "" && a.how == b.how && a.line == b.line {
		return true
	}
	if a.message == "" && b.message == "" {
		return false
	}

	// Whether the line is the fatal one can depend on what else the server has logged.
	return a.how == b.how && sameText(cmp.Or(a.message, a.line), cmp.Or(b.message, b.line))
}

// parts are those of a signature of the form "HOW; LINE; caused by: MESSAGE". Only the first is always present.
type parts struct{ how, line, message string }

func parse(signature string) (p parts) {
	signature, p.message, _ = strings.Cut(signature, refinement)
	p.how, p.line, _ = strings.Cut(signature, "; ")
	return p
}

// sameText compares two texts, of which either may have been clipped.
func sameText(a, b string) bool {
	a, aIsClipped := strings.CutSuffix(singleSpaced(a), "…")
	b, bIsClipped := strings.CutSuffix(singleSpaced(b), "…")
	return a == b || (aIsClipped && strings.HasPrefix(b, a)) || (bIsClipped && strings.HasPrefix(a, b))
}

func singleSpaced(s string) string { return strings.Join(strings.Fields(s), " ") }
