package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// Sent is one statement as printable text. A note about omitted statements has only Text.
type Sent struct {
	Node string // "node 2"
	Text string // may have several lines
	Args string // the bound parameters, separated by commas
}

// FinalRead is what a client sent to read a key back at the end of the run.
type FinalRead struct {
	Text string // "final read through node 2"
	Sent []Sent
}

// ShowsAtEnd reports whether the final state of a result's key is part of its counterexample.
func ShowsAtEnd(r *checkers.Result) bool {
	claim, _ := checkers.Define(r.Claim)
	return r.Key >= 0 && (claim.Replicas || r.Lost > 0 || r.By == checkers.NoLostWrites)
}

// addStatements adds what the clients sent for the steps, and for the final reads of the key.
func (t *Telling) addStatements(run *rundir.Run) {
	s := run.Statements
	if s == nil {
		return
	}
	t.Sent = map[int][]Sent{}
	for _, step := range t.Steps {
		t.Sent[step.Op] = sentOf(s.Ops[step.Op])
	}
	for _, read := range s.Reads {
		if ShowsAtEnd(t.Result) && read.Key == t.Result.Key {
			t.FinalReads = append(t.FinalReads, FinalRead{fmt.Sprintf("final read through node %d", read.Node), sentOf(read.Transcript)})
		}
	}
	if s.Incomplete != "" {
		t.Unsent = "Some statements were not saved: " + textfmt.Printable(s.Incomplete) + "."
	}
}

func sentOf(t rundir.Transcript) (all []Sent) {
	for _, s := range t.Statements {
		all = append(all, Sent{fmt.Sprint("node ", s.Node), printableLines(s.Text), textfmt.Printable(strings.Join(s.Args, ", "))})
	}
	if t.Omitted > 0 {
		all = append(all, Sent{Text: "… and " + textfmt.Plural(t.Omitted, "more statement")})
	}
	return all
}

// printableLines is [textfmt.Printable] that keeps line breaks.
func printableLines(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(textfmt.Printable(line), " ")
	}
	return strings.Join(lines, "\n")
}

// String returns the statement with its parameters.
func (s Sent) String() string {
	if s.Args == "" {
		return s.Text
	}
	return s.Text + " [" + s.Args + "]"
}

// Limits of the statements of one step in the failure report, in characters.
const briefStatement, briefStep = 100, 240

// storySent writes the statements of a step as one short paragraph.
func storySent(b *text, indent string, sent []Sent) {
	var parts []string
	for i, s := range sent {
		s.Text = textfmt.Clip(strings.Join(strings.Fields(s.Text), " "), briefStatement)
		part := s.String()
		if s.Node != "" && (i == 0 || s.Node != sent[i-1].Node) {
			part = s.Node + ": " + part
		}
		parts = append(parts, part)
	}
	if parts != nil {
		b.wrap(indent+"sent to ", indent+"  ", textfmt.Clip(strings.Join(parts, "; "), briefStep))
	}
}

// Version is what some nodes reported as their version.
type Version struct {
	Nodes string // "nodes 0 and 1", "node 2 at the end"
	Text  string // the version, and on further lines the configuration
}

// Versions returns the nodes' versions at the start, then those that differed at the end. Nodes
// with the same answer share an entry.
func Versions(run *rundir.Run) (all []Version) {
	if run.Account == nil {
		return nil
	}
	for _, when := range []string{"", " at the end"} {
		var texts []string
		nodes := map[string][]string{}
		for _, v := range run.Account.Versions {
			text := v.Start
			if when != "" {
				text = v.End
			}
			if text != "" && !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
			nodes[text] = append(nodes[text], fmt.Sprint(v.Node))
		}
		for _, text := range texts {
			noun := "node "
			if len(nodes[text]) > 1 {
				noun = "nodes "
			}
			all = append(all, Version{noun + textfmt.List(nodes[text]) + when, printableLines(text)})
		}
	}
	return all
}

// storyVersions writes the distinct first lines of the versions.
func storyVersions(b *text, run *rundir.Run) {
	var lines []string
	for _, v := range Versions(run) {
		line, _, _ := strings.Cut(v.Text, "\n")
		if line = textfmt.Clip(line, briefStatement); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if lines != nil {
		b.wrap("Version: ", "  ", strings.Join(lines, "; "))
	}
}
