package rundir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unicode"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// The files of a run directory.
const (
	TestFile     = "test.json"
	HistoryFile  = "history.assay"
	VerdictsFile = "verdicts.json"
	ReplicasFile = "replicas.json"
	accountFile  = "account.json"
	TraceFile    = "trace.json"
	PageFile     = "index.html"
	PictureFile  = "story.svg"
	logsDir      = "logs"

	StatementsFile = "statements.json"
	LogInfoFile    = "logs.json"
	StacksFile     = "stacks.json"
	StacksTextFile = "stacks.txt"
	ReportFile     = "report.md"
	RerunFile      = "rerun.json"
	SubjectDir     = "subject"

	CounterexamplePrefix = "counterexample-"
)

// Dir is a run directory on disk. One process writes it; any may read it.
type Dir struct {
	path string
	// NoSync skips fsync, so a power loss may leave empty files. It suits runs that are quick to repeat.
	NoSync bool
}

// Create makes an empty run directory called name under root, creating root if necessary. If the name is taken, it
// uses name-2, name-3 and so on.
func Create(root, name string) (*Dir, error) {
	if name == "" || name == "." || !filepath.IsLocal(name) || strings.ContainsAny(name, `/\`) {
		return nil, fmt.Errorf("%q cannot name a run directory: it must be one plain file name", name)
	}
	if err := os.MkdirAll(root, 0o755); err != nil {
		return nil, explain("making the directory for runs", err)
	}
	for i := 1; ; i++ {
		path := filepath.Join(root, name)
		if i > 1 {
			path += "-" + strconv.Itoa(i)
		}
		err := os.Mkdir(path, 0o755)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err != nil {
			return nil, explain("making the run directory", err)
		}
		return &Dir{path: path}, nil
	}
}

// Open opens an existing run directory.
func Open(path string) (*Dir, error) {
	if _, err := os.Stat(filepath.Join(path, TestFile)); err != nil {
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
			return nil, notARun(path)
		}
		return nil, unread("opening the run directory", err)
	}
	return &Dir{path: path}, nil
}

// Path is where the directory is, as it was given.
func (d *Dir) Path() string { return d.path }

// PagePath is where the page is, or will be.
func (d *Dir) PagePath() string { return filepath.Join(d.path, PageFile) }

// PageLink returns the URL of a run's page, relative to the directory from.
func PageLink(from, runDir string) string {
	return (&url.URL{Path: LinkTo(from, runDir) + "/" + PageFile}).EscapedPath()
}

// LinkTo returns the slash-separated path of a run directory, relative to from.
func LinkTo(from, runDir string) string {
	to := filepath.FromSlash(runDir)
	if rel, err := filepath.Rel(from, to); err == nil {
		to = rel
	}
	return filepath.ToSlash(to)
}

// HistoryPath is where the history is, or will be.
func (d *Dir) HistoryPath() string { return filepath.Join(d.path, HistoryFile) }

// CreateHistory opens the history for writing; the caller closes it. Unlike
// all other files it can be read while it grows, so that a crash of the
// harness loses only the end. A second history is refused.
func (d *Dir) CreateHistory() (io.WriteCloser, error) {
	f, err := os.OpenFile(d.HistoryPath(), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, explain("creating the history", err)
	}
	return explainingFile{f}, nil
}

// explainingFile adds a remedy to write errors, such as a full disk.
type explainingFile struct{ *os.File }

func (f explainingFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, explain("writing the history", err)
}

func (f explainingFile) Close() error { return explain("closing the history", f.File.Close()) }

// WriteLog stores what a node wrote to its log.
func (d *Dir) WriteLog(node int, log []byte) error {
	return d.WriteLogFrom(node, atomicfile.Bytes(log))
}

// WriteKeyPage stores a picture of one key that render draws, and gives the
// file's name. The name is made of the key's index: a key's own name may hold
// anything.
func (d *Dir) WriteKeyPage(key int32, render func(io.Writer) error) (string, error) {
	name := fmt.Sprintf("key-%d.html", key)
	return name, d.write(name, render)
}

// writeCounterexamples stores the smallest violation of each broken claim as a
// history of its own: as JSON lines, or where these cannot hold it in our own
// format.
func (d *Dir) writeCounterexamples(run *Run) error {
	if run.Verdicts == nil || run.History == nil {
		return nil
	}
	for i := range run.Verdicts.Results {
		r := &run.Verdicts.Results[i]
		if len(r.Minimal) == 0 {
			continue
		}
		h := checkers.PartOf(checkers.Input{History: run.History}, *r).History
		var text bytes.Buffer
		err := exchange.Export(&text, h, exchange.JSONL)
		name := CounterexamplePrefix + FileWord(string(r.Claim))
		if err == nil {
			err = d.write(name+".jsonl", atomicfile.Bytes(text.Bytes()))
		} else {
			err = d.write(name+".assay", func(w io.Writer) error { return history.Encode(w, h) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// FileWord converts text to a portable file name. It preserves the letters of every script.
func FileWord(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' {
			return r
		}
		return '-'
	}, textfmt.Clip(s, 60))
}

// counterexamples lists what writeCounterexamples left, by name.
func (d *Dir) counterexamples() ([]string, error) {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return nil, unread("listing the run directory", err)
	}
	var found []string
	for _, e := range entries { // they come by name
		if strings.HasPrefix(e.Name(), CounterexamplePrefix) {
			found = append(found, e.Name())
		}
	}
	return found, nil
}

// write replaces a file atomically.
func (d *Dir) write(name string, render func(io.Writer) error) error {
	write := atomicfile.WriteSynced
	if d.NoSync {
		write = atomicfile.Write
	}
	return explain("writing "+name, write(filepath.Join(d.path, name), render))
}

// WriteFile writes a file that appears complete or not at all.
func WriteFile(path string, render func(io.Writer) error) error {
	return explain("writing "+filepath.Base(path), atomicfile.WriteSynced(path, render))
}

// WriteJSON writes indented JSON atomically.
func WriteJSON(path string, v any) error { return WriteFile(path, encodeJSON(v)) }

func encodeJSON(v any) func(io.Writer) error {
	return func(w io.Writer) error {
		enc := json.NewEncoder(w)
		enc.SetIndent("", "  ")
		enc.SetEscapeHTML(false) // a file for people and jq, not part of a page
		return enc.Encode(v)
	}
}

func (d *Dir) writeJSON(name string, v any) error {
	return d.write(name, encodeJSON(v))
}

// readJSON fills v, and reports whether the file is there.
func (d *Dir) readJSON(name string, format formats.Format, v any) (bool, error) {
	most := int64(mostData)
	if name == TestFile || name == VerdictsFile {
		most = mostJSON
	}
	p, err := readRegular(filepath.Join(d.path, name), most)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, unread("reading "+name, err)
	}
	if err := format.DecodeJSON(filepath.Join(d.path, name), p, v); err != nil {
		return false, err
	}
	return true, nil
}

// readOptional decodes a file of the directory. It returns nil if the file is not there.
func readOptional[T any](d *Dir, name string, format formats.Format) (*T, error) {
	v := new(T)
	there, err := d.readJSON(name, format, v)
	if err != nil || !there {
		return nil, err
	}
	return v, nil
}

// NumberedFile is a file whose name carries a number.
type NumberedFile struct {
	N    int
	File string // relative to the run directory, with slashes
}

func (d *Dir) numbered(sub, prefix, suffix string) ([]NumberedFile, error) {
	entries, err := os.ReadDir(filepath.Join(d.path, sub))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, unread("listing the run directory", err)
	}
	var out []NumberedFile
	for _, e := range entries {
		middle, ok := strings.CutPrefix(e.Name(), prefix)
		if !ok {
			continue
		}
		if middle, ok = strings.CutSuffix(middle, suffix); !ok {
			continue
		}
		n, err := strconv.Atoi(middle)
		if err != nil {
			continue // not one of ours
		}
		out = append(out, NumberedFile{n, filepath.ToSlash(filepath.Join(sub, e.Name()))})
	}
	slices.SortFunc(out, func(a, b NumberedFile) int { return a.N - b.N })
	return out, nil
}

// unread wraps a read error. Unlike explain, it does not suggest --out.
func unread(doing string, err error) error { return fmt.Errorf("%s: %w", doing, err) }

// explain adds what a user can do about an error of the file system.
func explain(doing string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%s: %w: free some space there, or choose another place with --out", doing, err)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS), errors.Is(err, syscall.ENOTDIR):
		return fmt.Errorf("%s: %w: choose a writable directory with --out", doing, err)
	}
	return fmt.Errorf("%s: %w", doing, err)
}
