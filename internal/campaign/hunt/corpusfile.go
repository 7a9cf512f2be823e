package hunt

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/results"
)

// This file reads the corpus that a hunt of servers left in an earlier release. Later hunts derive runs from it, but
// add none.

// savedCorpus is the content of a corpus file.
type savedCorpus struct {
	Schema int `json:"schema"`
	// Blocks has what each block of a hunt has left, by the number of its first run.
	Blocks map[int][]savedRun `json:"blocks"`
}

// savedRun is a run that showed rare behaviours.
type savedRun struct {
	Test     results.Test `json:"test"`
	Work     uint64       `json:"work"`
	Children int          `json:"children,omitempty"`
	// Behaviours has its rarest ones, with the number of runs that showed each.
	Behaviours map[string]int `json:"behaviours"`
	// Landmarks is part of the released format. It is accepted, but neither used nor written.
	Landmarks map[string]struct {
		Node int   `json:"node"`
		At   int64 `json:"at_ns"`
	} `json:"landmarks,omitempty"`
}

// restore adds saved runs. They become parents without being executed again.
func (c *corpus) restore(runs []savedRun) {
	for _, r := range runs {
		o := &observation{number: -1, test: r.Test}
		o.listed, _ = r.Test.FaultList() // parseCorpus has checked it
		c.saved = append(c.saved, o)
	}
}

// runs returns the runs of all blocks.
func (s *savedCorpus) runs() (all []savedRun) {
	for _, first := range slices.Sorted(maps.Keys(s.Blocks)) {
		all = append(all, s.Blocks[first]...)
	}
	return all
}

// readCorpus reads a corpus file. A missing file is an empty corpus.
func readCorpus(path string) (savedCorpus, error) {
	text, err := results.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return savedCorpus{}, nil
	} else if err != nil {
		return savedCorpus{}, fmt.Errorf("reading the corpus: %w", err)
	}
	s, err := parseCorpus(path, text)
	if err != nil && !errors.Is(err, formats.ErrLater) {
		err = fmt.Errorf("the corpus cannot be read: %w (delete the file to start a new corpus)", err)
	}
	return s, err
}

func parseCorpus(path string, text []byte) (s savedCorpus, err error) {
	if err := formats.Corpus.DecodeJSON(path, bytes.TrimPrefix(text, []byte("\ufeff")), &s); err != nil {
		return s, err
	}
	for _, runs := range s.Blocks {
		for _, r := range runs {
			if err := r.check(); err != nil {
				return s, rangecheck.InFile(path, fmt.Errorf("the run with seed %d: %w", r.Test.Seed, err))
			}
		}
	}
	return s, nil
}

func (r *savedRun) check() error {
	const most = 1 << 30
	_, err := r.Test.FaultList()
	all := []error{err, rangecheck.Range[int]{Field: "children", Most: most}.Check(r.Children),
		rangecheck.Range[int]{Field: "nodes", Least: 1, Most: 1 << 10}.Check(r.Test.Nodes)}
	for _, name := range slices.Sorted(maps.Keys(r.Behaviours)) {
		all = append(all, rangecheck.Range[int]{Field: "behaviours", Least: 1, Most: most}.Check(r.Behaviours[name]))
	}
	return rangecheck.First(all...)
}

// corpusName returns the name of the hunt's corpus file. Hunts share it if they differ only in their
// seed and their length, because a guided run inherits all other flags from its parent.
func (q *Question) corpusName() string {
	flags := slices.DeleteFunc(slices.Clone(q.Args), func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return slices.Contains([]string{"--seed", "--seeds", "--for", "--block", "--keep-going"}, name)
	})
	return fmt.Sprintf("%s-%.4x.json", q.Setting, sha256.Sum256([]byte(q.Subject+"\n"+strings.Join(flags, "\n"))))
}

// keepsCorpus reports whether the hunt reads a corpus.
func (q *Question) keepsCorpus() bool { return q.ofServers() && !q.Unguided && q.Scenarios == "" }

// loadCorpus reads the corpus of earlier hunts.
func (h *hunter) loadCorpus() error {
	if h.Corpus == "" || !h.report.keepsCorpus() {
		return nil
	}
	saved, err := readCorpus(filepath.Join(h.Corpus, h.report.corpusName()))
	if err != nil {
		return err
	}
	all := saved.runs()
	if h.saved = slices.DeleteFunc(slices.Clone(all), func(r savedRun) bool { return !h.canRun(&r.Test) }); len(h.saved) < len(all) {
		h.report.Notes = append(h.report.Notes,
			textfmt.Counted(len(all)-len(h.saved), "run of the corpus is", "runs of the corpus are")+
				" not valid for this subject, and not used.")
	}
	if len(h.saved) == 0 {
		return nil
	}
	text, err := json.Marshal(h.saved)
	h.report.Inherited = &Inherited{len(h.saved), fmt.Sprintf("%.4x", sha256.Sum256(text))}
	return err
}

// canRun reports whether a saved run is valid. The subject may have changed since it was saved.
func (h *hunter) canRun(t *results.Test) bool {
	w := h.swarmOf(t)
	if w == nil {
		return false
	}
	s, err := w.restore(&observation{test: *t})
	if err == nil {
		_, err = s.Resolve()
	}
	return err == nil
}

// Inherited identifies the corpus that a hunt took over from earlier hunts.
type Inherited struct {
	Runs   int    `json:"runs"`
	Digest string `json:"digest"`
}

// SaveCorpus writes the corpus of a loaded report into a directory, for [Config.Corpus], and returns the file.
// Only reports of earlier releases have a corpus: for others it writes nothing, and returns "".
func (r *Report) SaveCorpus(dir string) (string, error) {
	runs := r.corpus.runs()
	if runs == nil {
		return "", nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("saving the corpus: %w", err)
	}
	path := filepath.Join(dir, r.corpusName())
	return path, results.WriteJSON(path, savedCorpus{formats.Corpus.Current, map[int][]savedRun{0: runs}})
}
