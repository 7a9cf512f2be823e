package gotest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/gotest/script"
	"github.com/assay-chaos/assay/results"
)

// recordsFile has the calls of Cluster.Record in a run directory.
const recordsFile = "recorded.jsonl"

// checkRecords checks the calls that a script has recorded, and saves them if dir is not nil. The result is nil if
// there are none. An unknown verdict is an error.
func checkRecords(session *script.Session, dir *results.Dir) (*checkers.Result, error) {
	model, lines, doubt := session.Records()
	if len(lines) == 0 {
		return nil, nil
	}
	if !slices.Contains(checkers.Models(), model) && openmodel.Named(model) == nil {
		return nil, fmt.Errorf("the recorded calls: %w", textfmt.Unknown("model", model, checkers.Models()))
	}
	if dir != nil {
		if err := os.WriteFile(filepath.Join(dir.Path(), recordsFile), lines, 0o644); err != nil {
			return nil, err
		}
	}
	importer := exchange.Importer{
		Collections: model != checkers.ModelCounter, Integers: model == checkers.ModelPriorityQueue,
	}
	if openmodel.Named(model) != nil {
		importer.Model = model
	}
	h, err := importer.Import(bytes.NewReader(lines), recordsFile)
	if err != nil {
		return nil, fmt.Errorf("the recorded calls do not fit the model %s (return nil for a change, and a "+
			"harness.Definite error for a rejected one): %w", model, err)
	}
	var options checkers.JudgeOptions
	options.Linearizable.Model = model
	claims := []checkers.Claim{checkers.Linearizable}
	result := checkers.Check(checkers.Input{History: h}, claims, checkers.Budget{}, options)[0]
	if result.Verdict == checkers.Unknown {
		return nil, fmt.Errorf("the recorded calls could not be decided: %s", result.Reason)
	}
	if result.Verdict == checkers.Broken {
		return &result, nil
	}
	return &result, doubt
}

// reportRecords fails the test for a violation among the recorded calls, unless it expects one.
func (k *scriptTest) reportRecords(r *scriptRun) {
	k.Helper()
	text := fmt.Sprintf("linearizable is broken by the recorded calls, with seed %d in the %s world: %s\n\nScript\n%s",
		r.Spec.Seed, r.Spec.World, r.records.Reason, r.calls)
	if k.opts.breaks != checkers.Linearizable {
		k.Fatalf("%s", text)
	}
	k.Logf("as expected, %s", text)
}
