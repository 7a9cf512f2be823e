package history

import (
	"fmt"
	"strconv"
	"strings"
)

// ValueText writes a value for people: a number, "nil", or in a history of texts the
// text between quotes; a keyword of EDN stands as it is.
func (h *History) ValueText(v Value) string {
	if name, ok := h.Names[v]; ok {
		return strconv.Quote(name)
	}
	if v == Nil || len(h.Texts) == 0 || h.Model != "" {
		return v.String()
	}
	if v < 0 || int64(v) >= int64(len(h.Texts)) {
		return "text " + v.String()
	}
	return QuoteText(h.Texts[v])
}

// QuoteText writes a text value for people.
func QuoteText(s string) string {
	if len(s) > 1 && s[0] == ':' && !strings.ContainsAny(s, " \t\n\"") {
		return s
	}
	return strconv.Quote(s)
}

// ListText writes values that were seen together, each as text does: [1 2 3]. Of a
// long list it writes the first ones. Balances of accounts that have names are
// written with them: {savings 3, checking 4}.
func (h *History) ListText(l List, text func(Value) string) string {
	const most = 8
	var words []string
	for i, v := range l {
		if i == most {
			words = append(words, fmt.Sprintf("… (%d in all)", len(l)))
			break
		}
		word := text(v)
		if len(h.Accounts) > 0 {
			word = h.AccountName(i) + " " + word
		}
		words = append(words, word)
	}
	if len(h.Accounts) > 0 {
		return "{" + strings.Join(words, ", ") + "}"
	}
	return "[" + strings.Join(words, " ") + "]"
}

// NodeName returns the name of a node, which is its number if it has no other.
func (h *History) NodeName(n int) string { return nameOf(h.Nodes, n) }

// AccountName returns the name of an account, which is its number if it has no other.
func (h *History) AccountName(n int) string { return nameOf(h.Accounts, n) }

func nameOf(names []string, n int) string {
	if n >= 0 && n < len(names) {
		return names[n]
	}
	return strconv.Itoa(n)
}
