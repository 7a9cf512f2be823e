// Package accepted reads assay-accepted.yaml, and decides which failures its entries accept.
//
// Nightly runs and Go tests share these rules. A nightly run applies them to groups of runs that it has examined
// ([List.Accepting]), and a Go test to each run ([List.Judge]). Neither changes the result of a run.
package accepted

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// File is where commands and tests look for accepted failures, in the working directory.
const File = "assay-accepted.yaml"

// A List is the entries of a [File].
type List []*Entry

// An Entry selects failures that do not fail a job or a test: one by its name, or all that meet some conditions.
type Entry struct {
	// Failure is a name from the report of a nightly run.
	Failure string `yaml:"failure"`
	// Subject and Setting limit the entry, unless they are empty.
	Subject string `yaml:"subject"`
	Setting string `yaml:"setting"`
	// Message identifies a crash, a forbidden log pattern, an invariant or an assertion; see failure.Kind.Detail.
	Message string `yaml:"message"`
	// Symptom is the code of the most serious violation.
	Symptom checkers.Code `yaml:"symptom"`
	// Needs may also narrow a name. It is empty, but not nil, for a failure that is stated to need nothing.
	Needs []string `yaml:"needs"`
	// Without are ingredients that no run of the failure may have, because another bug is known to need them.
	Without []string `yaml:"without"`
	// Logged is one of the subject's expected log patterns, which every run of the failure must have matched.
	Logged string `yaml:"logged"`
	// Claims are all that the failure may break.
	Claims []checkers.Claim `yaml:"claims"`
	Reason string           `yaml:"reason"`
	// Until is the last date on which it applies, or "".
	Until string `yaml:"until"`

	// Line is where the entry begins in its file.
	Line int `yaml:"-"`
}

// The limits of a [File]. The decoder compares, and may report, every pair of keys in a mapping.
const (
	maxSize = 1 << 20
	maxKeys = 16
)

// Read returns the entries in a file, or none if it does not exist.
func Read(path string) (List, error) {
	text, err := rangecheck.ReadFile(path, maxSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	all, err := Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

// Parse returns the entries in the text of a [File].
func Parse(text []byte) (all List, err error) {
	// Only a decoder rejects unknown keys, and only a tree has the lines.
	trees := yaml.NewDecoder(bytes.NewReader(text))
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)

	for {
		var tree yaml.Node
		_ = trees.Decode(&tree) // The other decoder reports the same error.
		if line := crowdedLine(&tree); line > 0 {
			return nil, fmt.Errorf("line %d: an entry has too many keys: begin each entry with a dash", line)
		}

		var document List
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, fmt.Errorf("expected a list of entries such as "+
				"{failure: NAME, claims: [linearizable], reason: TEXT, until: 2027-03-31}: %.500w", err)
		}

		for i, e := range document {
			if e == nil { // a dash without an entry
				continue
			}
			e.Line = lineOf(&tree, i)
			if err := e.check(); err != nil {
				return nil, fmt.Errorf("line %d: entry %d: %w", e.Line, len(all)+1, err)
			}
			all = append(all, e)
		}
	}
}

// crowdedLine returns the line of the first mapping with too many keys, or 0.
func crowdedLine(n *yaml.Node) int {
	if n.Kind == yaml.MappingNode && len(n.Content) > 2*maxKeys {
		return n.Line
	}
	for _, child := range n.Content {
		if line := crowdedLine(child); line > 0 {
			return line
		}
	}
	return 0
}

// lineOf returns the line of the ith entry of a document.
func lineOf(document *yaml.Node, i int) int {
	if len(document.Content) == 0 || i >= len(document.Content[0].Content) { // The list is an alias.
		return document.Line
	}
	return document.Content[0].Content[i].Line
}

func (e *Entry) check() error {
	switch {
	case e.Failure == "" && e.Message == "" && e.Symptom == "" && len(e.Needs) == 0 && e.Logged == "":
		return errors.New("give failure, with a name from the report, or message, symptom, needs or logged")
	case len(e.Claims) == 0:
		return errors.New("claims is missing: list those that the failure may break")
	case strings.TrimSpace(e.Reason) == "":
		return errors.New("reason is missing")
	}

	if _, err := time.Parse(time.DateOnly, e.Until); e.Until != "" && err != nil {
		return fmt.Errorf("until %q is not a date: use the form 2027-03-31", e.Until)
	}
	for _, ingredients := range [][]string{e.Needs, e.Without} {
		if faults := xslices.Intersect(ingredients, []string{"partition", "pause", "link", "kill"}); faults != nil {
			return fmt.Errorf("%s is no ingredient: write restart for a kill, and network for the others", faults[0])
		}
	}
	if unknown := xslices.Without(e.Claims, checkers.Claims()...); unknown != nil {
		return fmt.Errorf("unknown claim %q; see help claims", unknown[0])
	}
	return nil
}

// Excuse returns the reason of the entry, with the date on which it ends.
func (e *Entry) Excuse() string {
	reason := strings.TrimSpace(e.Reason)
	if e.Until != "" {
		reason += " (until " + e.Until + ")"
	}
	return reason
}
