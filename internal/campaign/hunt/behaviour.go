package hunt

import (
	"maps"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// This file derives behaviours from a run's history, and from a server's own logs and code.

// The families of a server's behaviours.
const (
	ofLog  = "log:"
	ofCode = "code:"
)

// Limits that keep a log with arbitrary text from flooding the report.
const (
	templateWords  = 24
	mostTemplates  = 1000 // per run
	longestWord    = 24
	templateLength = 1024 // bytes of a line that are read
)

// appendTemplate appends the words of a log line that are likely to come from its format string: those
// in lower case, in upper case or capitalized. Numbers, identifiers and addresses are dropped.
func appendTemplate(b, line []byte) []byte {
	inToken := func(c byte) bool { return isLower(c) || isUpper(c) || '0' <= c && c <= '9' }
	line = line[:min(len(line), templateLength)]
	for words := 0; len(line) > 0 && words < templateWords; {
		n := 0
		for n < len(line) && inToken(line[n]) {
			n++
		}
		if isWord(line[:n]) {
			if words++; words > 1 {
				b = append(b, ' ')
			}
			b = append(b, line[:n]...)
		}
		line = line[max(n, 1):]
	}
	return b
}

func isLower(c byte) bool { return 'a' <= c && c <= 'z' }
func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }

func isWord(token []byte) bool {
	if len(token) < 2 || len(token) > longestWord || token[0] <= '9' {
		return false
	}
	all := func(is func(byte) bool, s []byte) bool {
		return !slices.ContainsFunc(s, func(c byte) bool { return !is(c) })
	}
	return all(isLower, token[1:]) || all(isUpper, token)
}

// logReader collects the templates of a run's log lines.
type logReader struct {
	secrets redact.Secrets
	seen    map[string]bool // by behaviour
	name    []byte
}

func (r *logReader) line(_ int, _ int64, line []byte) {
	r.name = appendTemplate(append(r.name[:0], ofLog...), r.secrets.Bytes(line))
	if len(r.name) > len(ofLog) && !r.seen[string(r.name)] && len(r.seen) < mostTemplates {
		r.seen[string(r.name)] = true
	}
}

// behaviours returns the templates, sorted.
func (r *logReader) behaviours() []string { return slices.Sorted(maps.Keys(r.seen)) }

// blockNames names the blocks of the nodes' code, in a way that survives most edits of other functions.
type blockNames struct {
	first *instrument.Block // of the programs to which names refers
	names []string
}

// executed returns the behaviours of the blocks that a run executed.
func (n *blockNames) executed(run *instrument.Cover) (all []string) {
	if run == nil || len(run.Blocks) == 0 {
		return nil
	}
	if n.first == nil || *n.first != run.Blocks[0] || len(n.names) != len(run.Blocks) {
		n.first, n.names = &run.Blocks[0], make([]string, len(run.Blocks))
	}
	for i, count := range run.Counts {
		if count == 0 {
			continue
		}
		if b := &run.Blocks[i]; n.names[i] == "" {
			n.names[i] = ofCode + b.Function + ":" + strconv.Itoa(b.Line)
		}
		all = append(all, n.names[i])
	}
	return all
}

// Behaviours returns what a run has shown, sorted: what its world reports as reached, and how each
// kind of operation has ended under each kind of fault. It takes O(operations × faults).
func Behaviours(out *trial.Outcome) []string {
	type meeting struct {
		f       history.F
		outcome history.Outcome
		where   string
	}
	all := slices.Clone(out.Reached)
	h := out.Run.History
	for _, fault := range h.Faults {
		var met []meeting
		for i := range h.Ops {
			op := &h.Ops[i]
			if op.Return < fault.Start || op.Call > fault.End {
				continue
			}
			m := meeting{op.F, op.Outcome, "beside"}
			switch {
			case !slices.Contains(fault.Nodes, int(op.Node)):
			case op.Call < fault.Start:
				m.where = "struck by"
			case op.Return > fault.End:
				m.where = "outlasting"
			default:
				m.where = "under"
			}
			if !slices.Contains(met, m) {
				met = append(met, m)
				all = append(all, "op:"+m.f.String()+" "+m.outcome.String()+" "+m.where+" "+fault.Kind)
			}
		}
	}
	return xslices.SortedSet(all)
}
