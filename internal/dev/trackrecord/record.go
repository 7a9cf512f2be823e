package trackrecord

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
)

// The files of the record, from the repository's root and within a row's directory.
const (
	toolDir = "bench/track-record"
	rowsDir = toolDir + "/bugs"

	overviewFile = "docs/track-record.md"
	tablesFile   = rowsDir + "/README.md"

	rowFile     = "bug.yaml"
	resultFile  = "result.json"
	summaryFile = "evidence.yaml"
)

// record is the stored rows, ordered by ID.
type record struct {
	root string
	rows []*Row
}

// findRoot returns the repository that contains the working directory.
func findRoot() (string, error) {
	dir, err := os.Getwd()
	for ; err == nil; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, toolDir)); err == nil {
			return dir, nil
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("the working directory is not inside assay's repository")
		}
	}
	return "", err
}

// load reads the rows below root, and reports the mistakes of all of them.
func load(root string) (*record, error) {
	entries, err := os.ReadDir(filepath.Join(root, rowsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	rec, errs := &record{root: root}, []error{}
	for _, e := range entries {
		if e.IsDir() {
			row, err := rec.read(e.Name())
			rec.rows, errs = append(rec.rows, row), append(errs, err)
		}
	}
	return rec, errors.Join(errs...)
}

func (rec *record) path(id, file string) string { return filepath.Join(rec.root, rowsDir, id, file) }

func (rec *record) read(id string) (*Row, error) {
	if err := textfmt.CheckName("a row", id); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(rec.path(id, rowFile))
	if err != nil {
		return nil, err
	}
	row, err := parseRow(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", rec.path(id, rowFile), err)
	}
	row.ID = id
	if text, err = os.ReadFile(rec.path(id, huntsFile)); err == nil {
		err = json.Unmarshal(text, &row.Hunts)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w (delete it, and hunt again)", rec.path(id, huntsFile), err)
	}
	if text, err = os.ReadFile(rec.path(id, resultFile)); errors.Is(err, fs.ErrNotExist) {
		return row, nil
	} else if err == nil {
		row.Result, err = parseResult(text)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w (delete it, and measure the row again)", rec.path(id, resultFile), err)
	}
	return row, nil
}

func parseResult(text []byte) (*Result, error) {
	var r Result
	switch err := json.Unmarshal(text, &r); {
	case err != nil:
		return nil, err
	case r.Schema != resultSchema:
		return nil, fmt.Errorf("its schema is %d, not %d", r.Schema, resultSchema)
	case r.Problem == "" && (r.Finds < 1 || r.Finds > r.Broken || r.Broken > r.Runs):
		return nil, errors.New("its counts do not add up")
	case r.Case != nil && !plainWord.MatchString(r.Case.File):
		return nil, fmt.Errorf("its case %q is not a plain file name", r.Case.File)
	}
	return &r, nil
}

// runnable returns the rows that have a recipe.
func (rec *record) runnable() []*Row {
	return where(rec.rows, (*Row).hasRecipe)
}

func where(rows []*Row, keep func(*Row) bool) []*Row {
	return slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool { return !keep(r) })
}

// byWorld separates the rows that run in a simulator from those that run in real time.
func byWorld(rows []*Row) (simulated, realTime []*Row) {
	return where(rows, func(r *Row) bool { return !r.realTime() }), where(rows, (*Row).realTime)
}

// named returns the rows with the given IDs, or all runnable ones if there are no IDs.
func (rec *record) named(ids []string) ([]*Row, error) {
	var known []string
	for _, r := range rec.rows {
		if known = append(known, r.ID); !r.hasRecipe() && slices.Contains(ids, r.ID) {
			return nil, fmt.Errorf("%s has the kind %s, so there is nothing to run", r.ID, r.Kind)
		}
	}
	for _, id := range ids {
		if !slices.Contains(known, id) {
			return nil, textfmt.Unknown("row", id, known)
		}
	}
	return where(rec.runnable(), func(r *Row) bool { return len(ids) == 0 || slices.Contains(ids, r.ID) }), nil
}

// shareOf returns a day's share of the rows. That is one row, because building its two releases, or
// running them in real time, can take five minutes.
func shareOf(rows []*Row, day int) []*Row {
	if len(rows) == 0 {
		return nil
	}
	return rows[day%len(rows):][:1]
}

// store replaces the result of a row, and its case by the given file, which may be "".
func (rec *record) store(row *Row, result *Result, caseFile string) error {
	if old := row.Result; old != nil && old.Case != nil {
		if err := os.Remove(rec.path(row.ID, old.Case.File)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if result.Case != nil {
		text, err := os.ReadFile(caseFile)
		if err = cmp.Or(err, atomicfile.Write(rec.path(row.ID, result.Case.File), atomicfile.Bytes(text))); err != nil {
			return err
		}
	}
	row.Result = result
	return results.WriteJSON(rec.path(row.ID, resultFile), result)
}

// generate writes the pages and the summaries to which they link.
func (rec *record) generate() error {
	for _, row := range rec.rows {
		if err := rec.writeSummary(row); err != nil {
			return fmt.Errorf("%s: %w", row.ID, err)
		}
	}
	return errors.Join(rec.writePage(overviewFile, rec.overview()), rec.writePage(tablesFile, rec.tables()))
}

func (rec *record) writePage(file, text string) error {
	return atomicfile.Write(filepath.Join(rec.root, file), atomicfile.Bytes([]byte(text)))
}

// writeSummary writes the summary of a row that counts, and removes that of any other row.
func (rec *record) writeSummary(row *Row) error {
	file := rec.path(row.ID, summaryFile)
	if !row.counts() {
		return os.RemoveAll(file)
	}
	text, err := summarize(row).encode()
	if err != nil {
		return err
	}
	return atomicfile.Write(file, atomicfile.Bytes(text))
}
