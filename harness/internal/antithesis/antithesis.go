// Package antithesis reads the output of the Antithesis SDKs.
//
// Outside of Antithesis, an SDK writes one JSON object per line to the file that [EnvOutput] names.
// Each process writes only the first pass and the first failure of an assertion, and no time. A line
// with "hit": false declares an assertion without evaluating it.
package antithesis

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

const (
	// EnvOutput is the environment variable that names the SDK's output file.
	EnvOutput = "ANTITHESIS_SDK_LOCAL_OUTPUT"
	// GoModule is the module of the Go SDK.
	GoModule = "github.com/antithesishq/antithesis-sdk-go"
)

// cgoNotice is an assertion that the Go SDK itself fails in every program built without cgo, from
// v0.8.0 on. It concerns the instrumentation of Antithesis, not the server.
const cgoNotice = "Go application under test compiled with CGO enabled"

// maxAssertions bounds the memory for a server that puts values in its messages. As many violations
// again are recorded beyond it.
const maxAssertions = 10_000

// MayAssert reports whether a line may be about an assertion. Other lines need not be kept.
func MayAssert(line []byte) bool { return bytes.Contains(line, []byte(`"antithesis_assert"`)) }

// A Collector merges the output of all processes of a cluster. The zero value is empty.
type Collector struct {
	all     map[key]*harness.Assertion
	partial map[int][]byte // by node: a line without its end so far
	unread  string
}

type key struct {
	message string
	kind    harness.AssertionKind
}

// Write adds output of a node, in pieces of any size. A line has the time of its last piece.
func (c *Collector) Write(node int, at int64, output []byte) {
	if c.partial == nil {
		c.partial = map[int][]byte{}
	}
	for piece := range bytes.Lines(output) {
		line := append(c.partial[node], piece...)
		if line[len(line)-1] == '\n' {
			c.Line(node, at, line)
			line = line[:0]
		}
		c.partial[node] = line
	}
}

// Line adds one line of a node. Lines may be added in any order.
func (c *Collector) Line(node int, at int64, line []byte) {
	if !MayAssert(line) {
		return
	}
	switch a, err := parse(line, node, at); {
	case err != nil:
		c.Unread(fmt.Errorf("node %d wrote an invalid assertion: %w", node, err))
	case a != nil:
		c.Add(*a)
	}
}

// Unread notes that some output is missing. Only the first reason is kept.
func (c *Collector) Unread(why error) { c.unread = cmp.Or(c.unread, why.Error()) }

// Add merges an evaluation or a declaration.
func (c *Collector) Add(a harness.Assertion) {
	k := key{a.Message, a.Kind}
	known := c.all[k]
	if known == nil {
		if len(c.all) >= maxAssertions && (!a.Violated() || len(c.all) >= 2*maxAssertions) {
			return
		}
		if c.all == nil {
			c.all = map[key]*harness.Assertion{}
		}
		known = &harness.Assertion{Message: a.Message, Kind: a.Kind, File: a.File, Line: a.Line}
		c.all[k] = known
	}
	if earlier(a.Passed, known.Passed) {
		known.Passed = a.Passed
	}
	if earlier(a.Failed, known.Failed) {
		known.Failed, known.File, known.Line = a.Failed, a.File, a.Line
	}
	if a.Failed != nil {
		if i, found := slices.BinarySearch(known.FailedOn, a.Failed.Node); !found {
			known.FailedOn = slices.Insert(known.FailedOn, i, a.Failed.Node)
		}
	}
}

func earlier(e, than *harness.Evaluation) bool { return e != nil && (than == nil || e.At < than.At) }

// Scan returns a copy of what was collected, or nil if that is nothing.
func (c *Collector) Scan() *harness.AssertionScan {
	if len(c.all) == 0 && c.unread == "" {
		return nil
	}
	s := &harness.AssertionScan{Unread: c.unread}
	order := func(a, b key) int { return cmp.Or(cmp.Compare(a.message, b.message), cmp.Compare(a.kind, b.kind)) }
	for _, k := range slices.SortedFunc(maps.Keys(c.all), order) {
		a := *c.all[k]
		a.Passed, a.Failed, a.FailedOn = clone(a.Passed), clone(a.Failed), slices.Clone(a.FailedOn)
		s.All = append(s.All, a)
	}
	return s
}

func clone(e *harness.Evaluation) *harness.Evaluation {
	if e == nil {
		return nil
	}
	return new(*e)
}

// record is the value of "antithesis_assert".
type record struct {
	ID        string          `json:"id"`
	Message   string          `json:"message"`
	Type      string          `json:"assert_type"`
	Hit       *bool           `json:"hit"`
	MustHit   *bool           `json:"must_hit"`
	Condition *bool           `json:"condition"`
	Details   json.RawMessage `json:"details"`
	Location  struct {
		File string `json:"file"`
		Line int    `json:"begin_line"`
	} `json:"location"`
}

// parse returns the assertion of a line, or nil if the line is about something else.
func parse(line []byte, node int, at int64) (*harness.Assertion, error) {
	var outer struct {
		Record *record `json:"antithesis_assert"`
	}
	if err := json.Unmarshal(line, &outer); err != nil {
		return nil, err
	}
	r := outer.Record
	if r == nil || r.ID == cgoNotice && r.Location.File == "" {
		return nil, nil
	}
	if r.Hit == nil || r.MustHit == nil || r.Condition == nil {
		return nil, errors.New("it lacks hit, must_hit or condition")
	}
	a := &harness.Assertion{Message: cmp.Or(r.Message, r.ID), File: r.Location.File, Line: r.Location.Line}
	passed := *r.Condition
	switch {
	case r.Type == "always" && *r.MustHit:
		a.Kind = harness.AssertAlways
	case r.Type == "always":
		a.Kind = harness.AssertAlwaysOrUnreachable
	case r.Type == "sometimes":
		a.Kind = harness.AssertSometimes
	case r.Type == "reachability" && *r.MustHit:
		a.Kind, passed = harness.AssertReachable, true
	case r.Type == "reachability":
		a.Kind, passed = harness.AssertUnreachable, false
	default:
		return nil, errors.New("its assert_type is not always, sometimes or reachability")
	}
	switch e := (&harness.Evaluation{Node: node, At: at}); {
	case !*r.Hit:
	case passed:
		a.Passed = e
	default:
		if a.Failed = e; a.Violated() {
			e.Details = readable(r.Details)
		}
	}
	return a, nil
}

// readable returns details with sorted keys and without needless escapes, or "" if they are empty.
func readable(details json.RawMessage) string {
	var value any
	d := json.NewDecoder(bytes.NewReader(details))
	d.UseNumber()
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if d.Decode(&value) != nil || value == nil || e.Encode(value) != nil || b.String() == "{}\n" {
		return ""
	}
	return strings.TrimSuffix(b.String(), "\n")
}
