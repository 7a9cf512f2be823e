package hunt

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/results"
)

// This file reads the corpus that a hunt of servers left in an earlier release. It stays with its report, and
// guides no run.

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
		err = fmt.Errorf("the corpus cannot be read: %w (the report opens without that file)", err)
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

// Inherited identifies the corpus that a hunt took over from earlier hunts.
type Inherited struct {
	Runs   int    `json:"runs"`
	Digest string `json:"digest"`
}

// SaveCorpus writes the corpus of a loaded report into a directory, and returns the file.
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
