package request

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// These only order the advice, so a wrong guess changes no verdict.
var (
	namesLeader  = regexp.MustCompile(`(?i)leader|primary|master|follower|read.?only|redirect`)
	namesAbsence = regexp.MustCompile(`(?i)not.?found|no.?such|no.?key|not.?exist|missing|absent|unknown key|empty`)
	namesKeyForm = regexp.MustCompile(`(?i)integer|number|numeric|parse|atoi|invalid|uuid|base64`)
	// firstPhrase matches words that are unlikely to depend on the key.
	firstPhrase = regexp.MustCompile(`[A-Za-z][A-Za-z _-]*[A-Za-z]`)
)

// advise adds the lines of a subject file that would describe the reply to a failed readiness check.
func (t *Table) advise(e *replylog.Entry) {
	if e == nil || e.Driver == "" || e.Option == "" || e.Malformed {
		return
	}
	advise := func(condition, lines string) {
		e.Advice = append(e.Advice, fmt.Sprintf("If %s, write under driver.%s:\n    %s", condition, e.Driver, lines))
	}

	if namesLeader.MatchString(e.Reply) {
		advise("a follower replies in this way", "not-leader: "+patternFor(e, namesLeader))
		return
	}

	op := t.FirstRead()
	if e.Unsupported && e.Driver == "redis" {
		advise("the server has its own commands", "read: COMMAND {key}\n    write: COMMAND {key} {value}")
		return
	}

	if template := t.Rows[op].Template; strings.Contains(template, "{key}") {
		if !namesAbsence.MatchString(e.Reply) && (e.Rejected || namesKeyForm.MatchString(e.Reply)) {
			advise("keys must be integers (for other forms: {keyuuid}, {key64})",
				op.String()+": "+strings.ReplaceAll(template, "{key}", "{keyint}"))
		}
	}

	absent := "absent: " + patternFor(e, namesAbsence)
	if code, _, _ := strings.Cut(e.Status, " "); e.Driver == "http" && strings.HasPrefix(code, "4") {
		absent += "    # or list " + code + " in status.absent"
	}
	if unavailable := strings.Contains(strings.ToLower(e.Status), "unavailable"); !unavailable {
		advise("that is the reply for an absent key", absent)
	}

	if op == Read && slices.ContainsFunc(dataTypes[1:], t.declares) {
		advise("the store has no plain keys", "read: none")
	}
	if e.Driver == "http" {
		advise("a node cannot serve reads at its start", "ready: /PATH    # a status page")
	}
}

// patternFor returns a YAML value that matches a reply: its phrase with a topic, or else its first phrase.
func patternFor(e *replylog.Entry, topic *regexp.Regexp) string {
	phrases := firstPhrase.FindAllString(e.Reply, -1)
	if phrases == nil {
		return strconv.Quote("^" + regexp.QuoteMeta(textfmt.Printable(e.Status)) + ": $")
	}

	for _, phrase := range phrases {
		if topic.MatchString(phrase) {
			return strconv.Quote(strings.TrimSuffix(phrase, " "+ReadyKey))
		}
	}
	return strconv.Quote(phrases[0])
}
