// Package leaderrule interprets a node's answer to the question of who leads, for the http driver and
// for the key leader of a subject file.
package leaderrule

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/base/jsonfield"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Options describe the output of a node. With the zero value, the whole output names the leader.
type Options struct {
	// Field and ID are the JSON fields that have the answer and the node's own identifier.
	Field, ID string
	// Expect matches the answer only at the leader, unless it has a group named leader. That group then
	// captures the answer, and a group named id may capture the node's own identifier.
	Expect string
	// IDs are the identifiers of all nodes, in order.
	IDs []string
	// OmitsEmpty means that a missing Field is an empty answer.
	OmitsEmpty bool
}

// A Rule is a valid set of options.
type Rule struct {
	options              Options
	expect               *regexp.Regexp
	leaderGroup, idGroup int // negative if expect has none
}

// New validates the options.
func New(o Options) (*Rule, error) {
	expect, err := regexp.Compile(o.Expect)
	if err != nil {
		return nil, fmt.Errorf("leader.expect: %w", err)
	}
	r := &Rule{o, expect, expect.SubexpIndex("leader"), expect.SubexpIndex("id")}
	switch {
	case o.ID != "" && (o.Field == "" || o.Field == o.ID):
		return nil, errors.New("leader.id needs leader.field: a different field, which has the leader's identifier")
	case r.hasOwnID() && len(o.IDs) > 0:
		return nil, errors.New("leader.ids has no effect if nodes report their own identifier: remove it")
	case (r.hasOwnID() || len(o.IDs) > 0) && o.Expect != "" && r.leaderGroup < 0:
		return nil, errors.New(`leader.expect needs a group for the leader's identifier, such as (?P<leader>\w+)`)
	}
	return r, nil
}

func (r *Rule) hasOwnID() bool { return r.options.ID != "" || r.idGroup >= 0 }

// Read returns the result of [harness.Led.Leader] for the output of a node.
func (r *Rule) Read(output string, c driver.Cluster, node int) (int, error) {
	answer, own, err := r.fields(output)
	if err != nil {
		return -1, fmt.Errorf("%w in %s", err, quote(output))
	}
	match := r.expect.FindStringSubmatch(answer)
	switch {
	case match == nil:
		return -1, fmt.Errorf("%s does not match %q", quote(answer), r.expect)
	case r.idGroup >= 0:
		answer, own = match[r.leaderGroup], match[r.idGroup]
	case r.leaderGroup >= 0:
		answer = match[r.leaderGroup]
	case r.options.Expect != "":
		return node, nil
	}
	if r.hasOwnID() {
		return -1, harness.LeaderIDs{Own: own, Leader: answer}
	}
	return r.resolve(answer, c, node)
}

func (r *Rule) fields(output string) (answer, own string, err error) {
	o := &r.options
	if o.Field == "" && o.Expect != "" {
		return output, "", nil
	}
	// A node that reports its own identifier and omits the leader's knows of no leader.
	answer, err = jsonfield.Text([]byte(output), o.Field, o.OmitsEmpty || o.ID != "")
	if err == nil && o.ID != "" {
		own, err = jsonfield.Text([]byte(output), o.ID, false)
	}
	return answer, own, err
}

// booleanField matches the names of fields that say whether the node leads. Only the name distinguishes their
// values 1 and 0 from node numbers.
var booleanField = regexp.MustCompile(`(?i)(^|[._-])(is[_-]?(leader|primary|master)|leads|leading)$`)

// resolve returns the node that an answer names.
func (r *Rule) resolve(answer string, c driver.Cluster, node int) (int, error) {
	if answer == "" {
		return -1, nil
	}
	if ids := r.options.IDs; len(ids) > 0 {
		return slices.Index(ids[:min(len(ids), len(c))], answer), nil
	}
	if (answer == "0" || answer == "1") && booleanField.MatchString(r.options.Field) {
		return Claim(answer, node)
	}
	if leader := c.Find(host(answer)); leader >= 0 {
		return leader, nil
	}
	if leader, err := strconv.Atoi(answer); err == nil && leader < len(c) {
		return max(leader, -1), nil
	}
	if _, err := strconv.ParseBool(answer); err == nil {
		return Claim(answer, node)
	}
	return -1, fmt.Errorf("%s is not a node: set leader.field, leader.id or leader.expect", quote(answer))
}

// Claim returns the result of [harness.Led.Leader] for a node that says only whether it leads. It does
// unless its output is a word for false.
func Claim(output string, node int) (int, error) {
	if slices.Contains([]string{"false", "f", "0", "no", "off"}, strings.ToLower(output)) {
		return -1, fmt.Errorf("does not lead (%s)", output)
	}
	return node, nil
}

func quote(text string) string { return strconv.Quote(textfmt.Clip(text, 200)) }

// host returns the host of a URL or of host:port, and any other text unchanged.
func host(text string) string {
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		return u.Hostname()
	}
	if h, _, err := net.SplitHostPort(text); err == nil {
		return h
	}
	return text
}
