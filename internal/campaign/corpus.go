package campaign

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

// A corpus is a directory of failures that campaigns run again before anything else. It has two
// formats, and every campaign reads both. Hunts and Go tests write one regression case per file.
// Nightly runs keep a list, which also records when each failure was seen.
const (
	// ListFile is the name of the list.
	ListFile = "failing.json"
	// NightlyDir is the default directory of nightly runs, which has their list.
	NightlyDir = "results/nightly"
	// CasesDir is where regression cases are kept below the --out of a command.
	CasesDir = "known"
)

// Known is a run that broke a claim in an earlier campaign.
type Known struct {
	Test   results.Test     `json:"test"`
	Claims []checkers.Claim `json:"claims"` // those that were broken
	// First and Last are the dates of the first and last nightly run in which it failed, and
	// Command repeats it. A regression case has none of them.
	First   string `json:"first"`
	Last    string `json:"last"`
	Command string `json:"command"`
	// Detail distinguishes failures of one claim, such as two panics.
	Detail string `json:"detail,omitempty"`
	// Passed is the date on which it stopped failing, or "" if it still fails.
	Passed string `json:"passed,omitempty"`
	// Label is its name in reports. Earlier releases recorded neither it nor the following fields.
	Label string `json:"name,omitempty"`
	// Settings are all in which it has occurred.
	Settings []string `json:"settings,omitempty"`
	// Profile is nil until the failure has been examined, and always in real time.
	Profile *ingredient.Profile `json:"ingredients,omitempty"`
	// Frequency is its rate in the ordinary runs of the nightly run that examined it.
	Frequency *rundir.Recurrence `json:"frequency,omitempty"`
	// Quiet counts the nightly runs since Last in which its reproducer has passed.
	Quiet int `json:"quiet_nights,omitempty"`

	// File is where it was read from, and Name identifies it within the corpus.
	File, Name string `json:"-"`
}

// Spec returns the run, for the subject as it is built now.
func (k *Known) Spec(of *subject.Subject, budget checkers.Budget) (experiment.Spec, error) {
	s, err := currentSpec(k.Test, of)
	s.Budget = budget
	return s, rangecheck.InFile(k.File, err)
}

// currentSpec returns the spec of a stored failure. A run that had its setting's R and W gets those that the setting
// has now, because changing them may be the fix.
func currentSpec(t results.Test, of *subject.Subject) (experiment.Spec, error) {
	s, err := experiment.FromFailure(t, of)
	if err != nil || !t.DefaultQuorums {
		return s, err
	}
	if r, w, ok := experiment.DefaultQuorums(s); ok && (s.R != 0 || s.W != 0) {
		s.R, s.W = r, w
	}
	return s, nil
}

// Change describes how a new history differs from the recorded one. It is "" if they are the same,
// or if one of them is not known.
func (k *Known) Change(hash string) string {
	if hash == "" || !experiment.Simulated(k.Test.World) {
		return ""
	}
	return formats.HistoryChange(k.Test.HistoryHash, hash)
}

// ReadCorpus returns the failures in a directory, ordered by file name. A missing directory has none.
func ReadCorpus(dir string) (all []Known, err error) {
	files, err := CorpusFiles(dir)
	if err != nil {
		return nil, fmt.Errorf("reading the known failures: %w", err)
	}
	for _, file := range files {
		if filepath.Base(file) == ListFile {
			list, err := ReadList(dir)
			if err != nil {
				return nil, err
			}
			all = append(all, list...)
			continue
		}
		t, err := results.ReadTest(file)
		if errors.Is(err, fs.ErrNotExist) { // another hunt has replaced it with a shrunk case
			continue
		}
		if err != nil {
			return nil, err
		}
		all = append(all, Known{Test: t, Claims: t.Claims, File: file, Name: filepath.Base(file)})
	}
	return all, nil
}

// CorpusFiles returns the files of a corpus, ordered by name.
func CorpusFiles(dir string) (files []string, err error) {
	entries, err := os.ReadDir(dir) // not Glob: a test may be called R[1]
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".json" {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files, err
}

// CaseOf returns the record of a run with its failures and the hash of its history. A run in real time is a
// recipe, which has another history each time.
func CaseOf(out *trial.Outcome) results.Test {
	t, broken := out.Record(), out.Broken()
	if experiment.Simulated(t.World) {
		t.HistoryHash = out.Hash
	} else if len(t.Claims) > 1 && broken != nil { // an original run, which checked all claims
		t.Claims, t.StopOnViolation = []checkers.Claim{broken[0].Claim}, false
		broken = broken[:1]
	}
	t.Failures = xslices.Map(broken, failure.Of)
	return t
}

// WriteCase saves a run that broke the first of its claims as a regression case, and returns the file.
func WriteCase(dir string, t results.Test) (string, error) {
	// The file is meant to be committed, so it has only what determines the run.
	t.Schema, t.Started, t.Assay, t.Theory, t.Replay, t.Small = formats.Case.Current, time.Time{}, results.Build{}, nil, nil, false
	t.Standalone = nil
	t.Local = nil
	t.RejectMasked = false
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	// The name depends on the plan alone: saving a failure again replaces its file.
	plan := t
	plan.HistoryHash, plan.Failures, plan.Recurrence = "", nil, nil
	text, err := json.Marshal(plan)
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, fmt.Sprintf("%s-%d-%.3x.json", t.Claims[0], t.Seed, sha256.Sum256(text)))
	if earlier, err := results.ReadTest(file); err == nil && t.Recurrence == nil {
		t.Recurrence = earlier.Recurrence
	}
	return file, results.WriteJSON(file, t)
}
