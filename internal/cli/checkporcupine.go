package cli

import (
	"fmt"
	"os"

	"github.com/assay-chaos/assay/results"
)

// saveDisagreement saves a history on which the checkers disagree, in a temporary directory unless --out
// is given, and returns the error with its place.
func (k *check) saveDisagreement(name string, run *results.Run, disagreement error) (err error) {
	run.Verdicts.Error = disagreement.Error()
	if k.out == "" {
		k.out, err = os.MkdirTemp("", "assay-disagreement-")
	}
	if err == nil {
		err = k.keep(name, run)
	}
	if err != nil {
		return fmt.Errorf("%s: %w, which could not be saved: %w", name, disagreement, err)
	}
	return fmt.Errorf("%s: %w, which is in %s", name, disagreement, run.Path)
}
