package gotest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/gotest/script"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// recordsFile has the calls of Cluster.Record in a run directory.
const recordsFile = "recorded.jsonl"

// checkedRecords is the verdict on the recorded calls of a script.
type checkedRecords struct {
	checkers.Result
	rundir.Description
}

// checkRecords checks the calls that a script has recorded, and saves them if dir is not nil. The result is nil if
// there are none. An unknown verdict is an error.
func checkRecords(session *script.Session, dir *results.Dir) (*checkedRecords, error) {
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
	found := checkers.Check(checkers.Input{History: h}, claims, checkers.Budget{}, options)
	options.Minimize(checkers.Input{History: h}, found, checkers.MinimizeOptions{})
	h.Untimed = true // Its times only count events.
	run := &results.Run{History: h, Reading: options.Linearizable, Verdicts: &results.Verdicts{Results: found}}
	result := checkedRecords{found[0], results.Describe(run, checkers.Linearizable)}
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
	text := wrapEach(append([]string{r.records.Sentence}, report.Numbered(r.records.Steps)...)) + "\nScript\n" + r.calls
	if k.opts.breaks != checkers.Linearizable {
		k.Fatalf("linearizable is broken by the recorded calls, with seed %d in %s\n%s\nRun it again: %s",
			r.Spec.Seed, label.World(r.Spec.World), text, textfmt.Command(k.command(&r.Spec)))
	}
	k.logExpected(r.records.Code, text)
}
