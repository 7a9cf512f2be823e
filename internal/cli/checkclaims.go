package cli

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results"
)

// claimHelp has a line for each claim that can be asked for.
func claimHelp() string {
	var b strings.Builder
	for _, c := range checkers.ClaimsWhere(func(d checkers.Definition) bool { return d.FormOf == "" }) {
		d, _ := checkers.Define(c)
		fmt.Fprintf(&b, "  %-19s  %s", c, d.Meaning)
		if d.Source != "" {
			fmt.Fprintf(&b, " (%s)", d.Source)
		}
		b.WriteByte('\n')
	}
	b.WriteString("\nEach isolation level has two stronger forms. For example, session-serializable\n" +
		"adds the order of each client, and strict-serializable adds real-time order.\n")
	b.WriteString("The command check also accepts Elle's names, such as consistent-view or PL-3.\n")
	return b.String()
}

// reason returns the line for a result. Without --verbose no failure report follows, so the line
// has the checker's full reason.
func (k *check) reason(run *results.Run, r *checkers.Result) string {
	if !k.verbose {
		run = &results.Run{}
	}
	return results.Headline(run, r)
}

// printClaims prints a line for each claim, and with --verbose its measurements.
func (k *check) printClaims(b *strings.Builder, width int, run *results.Run, found []checkers.Result) {
	longest := max(19, xslices.Max(found, func(r checkers.Result) int { return len(r.Claim) }))
	indent := textfmt.Spaces(longest + 12)
	for _, r := range found {
		b.WriteString(textfmt.Wrap(width, fmt.Sprintf("  %-*s %-7s  ", longest, r.Claim, r.Verdict), indent, k.reason(run, &r)))
		if !k.verbose {
			continue
		}
		for _, f := range r.Figures {
			b.WriteString(textfmt.Wrap(width, indent, indent+"  ", f.String()))
		}
		for _, v := range r.Visibility {
			b.WriteString(textfmt.Wrap(width, indent, indent+"  ", "seen "+v.String()))
		}
	}
}
