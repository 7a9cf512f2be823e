package subject

import (
	"slices"

	"github.com/assay-chaos/assay/internal/domain/optionlist"
)

// PerOperation, among the Values of an [Option] of the clients, lets that option vary within a run. With this value the
// option is not passed to Configure. Each operation instead gets one of the other Values, or "" for the default, in
// the Modes of harness.OpOptionsOf.
const PerOperation = "per-operation"

// Modes returns the candidates of each option that a value of --with sets to [PerOperation].
func (s *Subject) Modes(with string) map[string][]string {
	entries, _ := optionlist.Parse(with) // Deployed reports an invalid list
	modes := map[string][]string{}
	for _, o := range s.Options {
		varies := func(e optionlist.Entry) bool { return e.Name == o.Name && e.Value == PerOperation }
		if i := slices.Index(o.Values, PerOperation); i >= 0 && slices.ContainsFunc(entries, varies) {
			modes[o.Name] = slices.Clone(o.Values)
			modes[o.Name][i] = ""
		}
	}
	return modes
}
