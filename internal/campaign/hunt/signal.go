package hunt

import (
	"bytes"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// This file derives behaviours from a server's own logs and code.

// The families of those behaviours.
const (
	ofLog  = "log:"
	ofCode = "code:"
	ofSite = "site:" // as the world reports it
)

// Limits that keep a log with arbitrary text from flooding the corpus.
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

// A landmark is a moment at which a node showed a behaviour.
type landmark struct {
	Node int `json:"node"`
	// At is on the timeline of the fault schedule.
	At time.Duration `json:"at_ns"`
}

// logReader collects the templates of a run's log lines.
type logReader struct {
	secrets redact.Secrets
	seen    map[string][]sighting // by behaviour
	name    []byte
}

// A sighting is when a node logged a template, on the world's clock.
type sighting struct {
	node int
	at   int64
}

// mostSightings is how many are kept of one template. Later lines of a frequent one add nothing.
const mostSightings = 16

func (r *logReader) line(node int, at int64, line []byte) {
	r.name = appendTemplate(append(r.name[:0], ofLog...), r.secrets.Bytes(line))
	earlier, known := r.seen[string(r.name)]
	if len(r.name) > len(ofLog) && len(earlier) < mostSightings && (known || len(r.seen) < mostTemplates) {
		r.seen[string(r.name)] = append(earlier, sighting{node, at})
	}
}

// behaviours returns the templates, sorted.
func (r *logReader) behaviours() []string { return slices.Sorted(maps.Keys(r.seen)) }

// landmarks returns the first sighting of each template in the fault phase, and a pass of each site.
func (r *logReader) landmarks(out *trial.Outcome, before, during time.Duration) map[string]landmark {
	all := map[string]landmark{}
	note := func(name string, s sighting) {
		_, noted := all[name]
		if at := plannedTime(out.Run, before, s.at); !noted && 0 <= at && at < during {
			all[name] = landmark{s.node, at}
		}
	}
	for name, sightings := range r.seen {
		for _, s := range sightings {
			note(name, s)
		}
	}
	for _, s := range out.Run.Account.Sites {
		note(ofSite+s.Name, sighting{s.Node, out.Run.Start + s.First})
		note(ofSite+s.Name, sighting{s.Node, out.Run.Start + s.Last})
	}
	return all
}

// plannedTime converts a time of the world's clock to the timeline of the fault schedule, which stands
// still while the run waits for restarted nodes.
func plannedTime(run *harness.Result, before time.Duration, at int64) time.Duration {
	t := time.Duration(at-run.Start) - before
	var late time.Duration
	for _, p := range run.Account.Planned {
		if p.ID != nil && p.At+p.Late <= t {
			late = max(late, p.Late)
		}
	}
	return t - late
}

// crashTemplate returns the template of the first crash that no fault excuses, or "".
func crashTemplate(a *harness.Account) string {
	for _, c := range a.Crashes {
		if c.DiskError != "" || c.OutOf != "" || c.Damaged || c.Outage || c.Reconfigured {
			continue
		}
		_, line := harness.LastWords(c.Log)
		if log := bytes.TrimSpace([]byte(c.Log)); line == "" {
			line = string(log[bytes.LastIndexByte(log, '\n')+1:])
		}
		return string(appendTemplate(nil, []byte(line)))
	}
	return ""
}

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

// workOf returns the millions of blocks that a run executed.
func workOf(run *instrument.Cover) (sum uint64) {
	for _, count := range run.Counts {
		sum += count
	}
	return sum/1e6 + 1
}
