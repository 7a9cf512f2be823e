package trackrecord

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// summary is the content of a [summaryFile]: what a reader needs to reproduce a row that counts.
type summary struct {
	System  string         `yaml:"system"`
	Title   string         `yaml:"title"`
	Link    string         `yaml:"link,omitempty"`
	Command pasteable      `yaml:"command"`
	Claim   checkers.Claim `yaml:"claim"`

	Evidence     []map[string]string `yaml:"evidence,omitempty"` // each maps a source to its line
	Reason       string              `yaml:"reason"`
	Confirmation string              `yaml:"confirmation,omitempty"`

	Measured measuredSummary `yaml:"measured"`
	Fix      *fixSummary     `yaml:"fix,omitempty"`
	Case     *caseSummary    `yaml:"regression-case,omitempty"`
}

type measuredSummary struct {
	World     string `yaml:"world"`
	Version   string `yaml:"version,omitempty"`
	Runs      int    `yaml:"runs"`
	Broken    int    `yaml:"broken"`
	Finds     int    `yaml:"finds"`
	PerRun    string `yaml:"per-run"`
	FirstFind string `yaml:"first-find"`
	Origin    `yaml:",inline"`
}

type fixSummary struct {
	Command   pasteable `yaml:"command"`
	Held      int       `yaml:"held"`
	Undecided int       `yaml:"undecided,omitempty"`
}

type caseSummary struct {
	Command    pasteable `yaml:"command"`
	Operations int       `yaml:"operations"`
	Faults     int       `yaml:"faults"`
	Shrunk     bool      `yaml:"shrunk"`
}

// pasteable is a shell command. YAML has it on a line of its own, without quotes or escapes.
type pasteable string

func (p pasteable) MarshalYAML() (any, error) {
	return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.LiteralStyle, Value: string(p)}, nil
}

// paragraph wraps text, because the encoder does not.
func paragraph(text string) string {
	return strings.TrimSpace(textfmt.Wrap(110, "", "", oneLine(text)))
}

func summarize(row *Row) summary {
	r := row.Result
	series := func(fixed bool) pasteable {
		return pasteable(row.shellCommand(append(row.runArgs(fixed, row.Runs), "--keep-going")...))
	}
	s := summary{
		System: oneLine(row.System), Title: oneLine(row.Title), Link: row.Link,
		Command: series(false), Claim: row.Claim,
		Reason: paragraph(row.Reason), Confirmation: paragraph(row.Confirmation),
		Measured: measuredSummary{
			World: r.World, Version: r.Version, Runs: r.Runs, Broken: r.Broken, Finds: r.Finds,
			PerRun: r.timeText(r.PerRun), FirstFind: r.timeText(r.FirstFind), Origin: r.Origin,
		},
	}
	for _, q := range r.Evidence {
		s.Evidence = append(s.Evidence, map[string]string{oneLine(q.Source): oneLine(q.Text)})
	}
	if row.hasFix() {
		s.Fix = &fixSummary{series(true), r.FixedHeld, r.FixedUndecided}
	}
	if c := r.Case; c != nil {
		file, _ := filepath.Rel(row.workDir(), path.Join(rowsDir, row.ID, c.File)) // both are relative to the root
		replay := row.shellCommand(append(row.subcommand("replay"), filepath.ToSlash(file))...)
		s.Case = &caseSummary{pasteable(replay), c.Ops, c.Faults, c.Shrunk}
	}
	return s
}

// encode returns the text of the file.
func (s summary) encode() ([]byte, error) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "# Generated from %s and %s by go run ./%s --page. Do not edit.\n", rowFile, resultFile, toolDir)
	b.WriteString("# Run the commands from the repository's root.\n")
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	err := errors.Join(enc.Encode(s), enc.Close())
	return b.Bytes(), err
}
