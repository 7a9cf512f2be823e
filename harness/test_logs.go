package harness

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// LogPatterns are regular expressions in the syntax of package regexp. Each is matched against every
// line that a node writes to its standard output or error, without the line's end and without the
// time that a saved log adds.
type LogPatterns struct {
	// Never are the patterns that no line may match. A match breaks the claim no-forbidden-log.
	Never []string
	// Expect are the patterns that some run should match. They are counted, and change no verdict.
	Expect []string
}

// Validate returns an error that names the first invalid pattern.
func (p LogPatterns) Validate() error {
	_, err := NewLogWatch(p)
	return err
}

// compileLogPattern rejects the patterns that match every line or none.
func compileLogPattern(pattern string) (*regexp.Regexp, error) {
	re, err := regexp.Compile(pattern)
	switch {
	case err != nil:
		return nil, err
	case strings.Contains(pattern, "\n"):
		return nil, errors.New("it contains a line break, but patterns are matched against single lines")
	case re.MatchString("") && re.MatchString("\x00"):
		return nil, errors.New("it matches every line: remove empty alternatives and optional parts")
	}
	return re, nil
}

// LogScan is what the logs of a run contained of its [LogPatterns].
type LogScan struct {
	// Lines counts the lines that were read, by node.
	Lines []int `json:"lines"`
	// Unread is why a part of the logs could not be read. It is empty if all were read completely.
	Unread string `json:"unread,omitempty"`
	// Never and Expect have an entry for each pattern, in the order of the patterns.
	Never  []LogMatches `json:"never,omitempty"`
	Expect []LogMatches `json:"expect,omitempty"`
}

// LogMatches are the lines that matched one pattern.
type LogMatches struct {
	Pattern string `json:"pattern"`
	Lines   int    `json:"lines"`
	Nodes   []int  `json:"nodes,omitempty"` // that logged them, ascending
	// First is the earliest line, or nil if none matched.
	First *LogLine `json:"first,omitempty"`
}

// LogLine is one line of a node's log.
type LogLine struct {
	Node int `json:"node"`
	// At is nanoseconds on the history's clock. It is negative for a line from before the load. If
	// the world is not a [TimedLogger], it is the end of the run.
	At   int64  `json:"at"`
	Text string `json:"text"`
}

// A LogWatch matches the output of the nodes of one run against patterns. Pass it to [Run] in
// Options.Logs. A simulated world keeps only the end of a log, so it also needs the LogWatch in its
// configuration. A LogWatch is not safe for concurrent use.
type LogWatch struct {
	patterns []*regexp.Regexp
	matches  []LogMatches // parallel to patterns, with times on the world's clock
	never    int          // how many of the patterns are forbidden; they come first
	nodes    []watchedLog
	attached bool
	observe  func(node int, at int64, line []byte) // may be nil
}

// watchedLog is the state of one node's log.
type watchedLog struct {
	lines   int
	partial []byte // the current, unterminated line
	began   int64  // when its first byte was written
}

// NewLogWatch returns a LogWatch for the patterns, or nil if there are none. Repeated patterns count once.
func NewLogWatch(p LogPatterns) (*LogWatch, error) {
	w := &LogWatch{}
	for _, list := range [][]string{p.Never, p.Expect} {
		w.never = len(w.patterns)
		for i, pattern := range list {
			re, err := compileLogPattern(pattern)
			if err != nil {
				return nil, fmt.Errorf("log pattern %q: %w", pattern, err)
			}
			if !slices.Contains(list[:i], pattern) {
				w.patterns, w.matches = append(w.patterns, re), append(w.matches, LogMatches{Pattern: pattern})
			}
		}
	}
	if w.patterns == nil {
		return nil, nil
	}
	return w, nil
}

// Observed returns a LogWatch that also passes every line to f, with the time on the world's clock.
// The line is valid only during the call. If w is nil, the result has no patterns.
func (w *LogWatch) Observed(f func(node int, at int64, line []byte)) *LogWatch {
	if w == nil {
		w = &LogWatch{}
	}
	w.observe = f
	return w
}

// Attach returns the function to which a world passes all output of a node, in pieces of any size
// and with the time on its own clock. It returns nil if w is nil.
func (w *LogWatch) Attach(node int) func(at int64, output []byte) {
	if w == nil {
		return nil
	}
	w.attached = true
	return func(at int64, output []byte) { w.write(node, at, output) }
}

func (w *LogWatch) log(node int) *watchedLog {
	for len(w.nodes) <= node {
		w.nodes = append(w.nodes, watchedLog{})
	}
	return &w.nodes[node]
}

func (w *LogWatch) write(node int, at int64, output []byte) {
	l := w.log(node)
	for piece := range bytes.Lines(output) {
		if len(l.partial) == 0 {
			l.began = at
		}
		if l.partial = append(l.partial, piece...); piece[len(piece)-1] == '\n' {
			w.endLine(node)
		}
	}
}

// endLine matches the node's current line.
func (w *LogWatch) endLine(node int) {
	l := w.log(node)
	line := bytes.TrimRight(l.partial, "\r\n")
	if l.partial = l.partial[:0]; len(line) == 0 {
		return
	}
	if l.lines++; w.observe != nil {
		w.observe(node, l.began, line)
	}
	for i, re := range w.patterns {
		if !re.Match(line) {
			continue
		}
		m := &w.matches[i]
		m.Lines++
		if at, known := slices.BinarySearch(m.Nodes, node); !known {
			m.Nodes = slices.Insert(m.Nodes, at, node)
		}
		if m.First == nil || l.began < m.First.At {
			m.First = &LogLine{Node: node, At: l.began, Text: string(line)}
		}
	}
}

// finish matches the unfinished lines of all nodes, and returns the result with times on the world's clock.
func (w *LogWatch) finish(nodes int) *LogScan {
	s := &LogScan{Lines: make([]int, nodes)}
	for n := range nodes {
		w.endLine(n)
		s.Lines[n] = w.nodes[n].lines
	}
	s.Never, s.Expect = append(s.Never, w.matches[:w.never]...), append(s.Expect, w.matches[w.never:]...)
	return s
}
