package cli

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/util/textfmt"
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
	b.WriteString("\nAn isolation level, such as serializable, has two stronger forms: with the order\n" +
		"of each process, session-serializable, and of real time, strict-serializable.\n")
	return b.String()
}

// printClaims prints a line for each claim, and if asked what was measured on the
// way.
func printClaims(b *strings.Builder, width int, found []checkers.Result, figures bool) {
	longest := 19
	for _, r := range found {
		longest = max(longest, len(r.Claim))
	}
	indent := textfmt.Spaces(longest + 12)
	for _, r := range found {
		b.WriteString(textfmt.Wrap(width, fmt.Sprintf("  %-*s %-7s  ", longest, r.Claim, r.Verdict), indent, r.Reason))
		if !figures {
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
