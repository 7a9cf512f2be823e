package hunt

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/results"
)

// The files of a report.
const (
	jsonFile = "hunt.json"
	textFile = "hunt.txt"
	// linesFile has the coverage for a merge, with names that do not depend on the machine.
	linesFile = "coverage.json"
	// corpusFile has the rare runs of each block, for a merge.
	corpusFile = "corpus.json"
	// ProfileFile has the coverage of a hunt of programs, for go tool cover.
	ProfileFile = coverage.ProfileFile
)

// Name is a short name for the hunt, fit for a directory.
func (r *Report) Name() string {
	name := fmt.Sprintf("%s-%s-%d", r.World, r.Quorums.FileName(r.Setting), r.Seed)
	if r.Shard.Of > 1 {
		name += fmt.Sprintf("-shard-%d-of-%d", r.Shard.Index, r.Shard.Of)
	}
	return name
}

// JSON writes the report with its verdict and its bounds.
func (r *Report) JSON(w io.Writer) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(struct {
		Verdict      string            `json:"verdict"`
		Thoroughness *Thoroughness     `json:"thoroughness,omitempty"`
		Total        *Tally            `json:"total"`
		Coverage     []PackageCoverage `json:"coverage,omitempty"`
		Groups       []Group           `json:"groups,omitempty"`
		stored
	}{r.Word(), r.Thoroughness(), r.Total(), r.Coverage(), r.Groups(), r.stored()})
}

// stored is a report with its ledger.
type stored struct {
	*Report
	Ledger *ledger.Ledger `json:"ledger,omitempty"`
	// Base is the part of a shard's ledger that belongs to no block.
	Base *ledger.Ledger `json:"base_ledger,omitempty"`
}

func (r *Report) stored() stored {
	s := stored{Report: r}
	if r.evidence != nil {
		s.Ledger = r.Ledger()
	}
	if r.Shard.Of > 1 {
		s.Base = r.baseLedger()
	}
	return s
}

// Save writes hunt.json, hunt.txt, index.html and any coverage and corpus into a directory that exists. It writes all
// that it can, and returns the first error.
func (r *Report) Save(dir string) error {
	err := results.WriteFile(filepath.Join(dir, jsonFile), r.JSON)
	if r.coverage.Files != nil {
		lines := func(w io.Writer) error { return json.NewEncoder(w).Encode(&r.coverage) }
		err = cmp.Or(err,
			results.WriteFile(filepath.Join(dir, linesFile), lines),
			results.WriteFile(filepath.Join(dir, ProfileFile), r.coverage.WriteProfile))
	}
	if len(r.corpus.Blocks) > 0 {
		err = cmp.Or(err, results.WriteJSON(filepath.Join(dir, corpusFile), r.corpus))
	}

	text := atomicfile.Bytes([]byte(r.Text(textfmt.Width)))
	return cmp.Or(err, (&Page{Dir: dir}).Write(r), results.WriteFile(filepath.Join(dir, textFile), text))
}

// Checkpoint writes hunt.json and index.html for a running hunt, as they would be if it were interrupted now.
func Checkpoint(r *Report, dir string) error {
	stopped := *r
	stopped.Interrupted = true
	return cmp.Or(results.WriteFile(filepath.Join(dir, jsonFile), stopped.JSON), (&Page{Dir: dir}).Write(&stopped))
}

// Load reads the report in a directory. An error names the file.
func Load(dir string) (*Report, error) {
	path := filepath.Join(dir, jsonFile)
	text, err := results.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has no %s: use the directory that the hunt printed as its report", dir, jsonFile)
	}
	if err != nil {
		return nil, err
	}
	r := new(Report)
	file := stored{Report: r}
	if err := formats.Hunt.DecodeJSON(path, text, &file); err != nil {
		return nil, err
	}
	r.evidence = cmp.Or(file.Base, file.Ledger)
	lines := filepath.Join(dir, linesFile)
	if text, err = results.ReadFile(lines); err == nil {
		err = rangecheck.InFile(lines, json.Unmarshal(text, &r.coverage))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if r.corpus, err = readCorpus(filepath.Join(dir, corpusFile)); err != nil {
		return nil, err
	}
	return r, rangecheck.InFile(path, r.check())
}

// LoadAll reads the reports in a directory and below it.
func LoadAll(dir string) (all []*Report, err error) {
	err = filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.Name() != jsonFile {
			return err
		}
		r, err := Load(filepath.Dir(path))
		all = append(all, r)
		return err
	})
	return all, err
}

// check validates a report that was read from a file.
func (r *Report) check() error {
	if len(r.Args) == 0 || r.Args[0] != "hunt" {
		return errors.New("it is not a hunt report")
	}
	if err := r.bounds(r.Shard); err != nil {
		return err
	}
	last := -1
	for i, b := range r.Blocks {
		if b == nil || b.First <= last || b.First%(r.Block*r.Shard.Of) != r.Block*r.Shard.Index ||
			b.Runs < 1 || b.Runs > r.Block {
			return fmt.Errorf("block %d does not belong to this shard", i)
		}
		last = b.First
	}
	return nil
}
