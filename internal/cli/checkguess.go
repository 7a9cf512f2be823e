package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// theirModels has the checker names of Elle, Jepsen and Maelstrom. An entry lists claims if that checker
// requires less than our model's default.
var theirModels = map[string]struct {
	model, claims string
	independent   bool // values are [key value]
}{
	"list-append":     {model: verdict.ModelTxn},
	"rw-register":     {model: verdict.ModelTxn},
	"kafka":           {model: verdict.ModelLog},
	"txn-list-append": {model: verdict.ModelTxn},
	"txn-rw-register": {model: verdict.ModelTxn},
	"lin-kv":          {model: verdict.ModelCASRegister, independent: true},
	"broadcast":       {model: verdict.ModelSet, claims: elementClaims},
	"g-set":           {model: verdict.ModelSet, claims: elementClaims},
	"set-full":        {model: verdict.ModelSet, claims: elementClaims},
	"total-queue":     {model: verdict.ModelMultiset, claims: elementClaims},
}

const elementClaims = "no-lost-element,no-phantom"

// translateModel replaces one of theirModels by the flags that it stands for, and names the model
// that --permits implies.
func translateModel(f *pflag.FlagSet) error {
	ours, ok := theirModels[openmodel.Builtin(f.Lookup("model").Value.String())]
	switch {
	case f.Changed("permits") && !f.Changed("model"):
		return f.Set("model", verdict.ModelSemaphore)
	case !ok:
		return nil
	case ours.independent && !f.Changed("independent"):
		return cmp.Or(f.Set("model", ours.model), f.Set("independent", "true"))
	case ours.claims == "" || f.Changed("claims"):
		return f.Set("model", ours.model)
	}
	return cmp.Or(f.Set("model", ours.model), f.Set("claims", ours.claims))
}

// defaultClaims returns the claims to check for a model if the user names none.
func defaultClaims(model string) []checkers.Claim {
	model = openmodel.Builtin(model)
	if model == verdict.ModelTxn {
		return []checkers.Claim{verdict.StrictSerializable}
	}
	if model == verdict.ModelWatch {
		return checkers.FeedClaims()
	}
	return []checkers.Claim{checkers.Linearizable}
}

// guess infers a file's model if the user named neither a model nor claims, and the operations are unambiguous.
// Those of registers, sets and locks are ambiguous, because tools define them differently.
func (k *check) guess(name string, h *history.History) error {
	model := checkers.ModelOf(h)
	switch {
	case len(h.Txns) > 0:
		model = verdict.ModelTxn
	case checkers.SeveralValues(h):
		return fmt.Errorf("%s has siblings, which need no --model: name the claims, as in --claims no-stale-read", name)
	case h.Model == "" && !slices.Contains(verdict.Structures(), model):
		if err := checkers.Suits(h, checkers.Options{Model: model}); err != nil && model == verdict.ModelSet {
			return fmt.Errorf("%s: %w", name, err)
		}
		return fmt.Errorf("%s: specify the data model with --model (%s), or the claims with --claims; the operations fit --model %s",
			name, strings.Join(checkers.Models(), ", "), model)
	}
	k.opts.Model, k.claims, k.flags = model, defaultClaims(model), slices.Concat(k.flags, []string{"--model", model})
	if h.Model == "" {
		tellGuess(name, model)
	}
	return nil
}

// tellGuess prints the inferred model.
func tellGuess(name, model string) {
	if model == verdict.ModelMultiset {
		model += "; if the order matters, use --model queue"
	}
	complain(fmt.Errorf("%s: checked as --model %s", name, model))
}

// parseAssumptions parses the value of --assume. Options.Validate checks the names.
func parseAssumptions(list string) (all []verdict.Assumption) {
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		all = append(all, verdict.Assumption(name))
	}
	return all
}

// listAssumptions is the inverse of parseAssumptions.
func listAssumptions(all []verdict.Assumption) string {
	return strings.Join(xslices.Strings(all), ",")
}
