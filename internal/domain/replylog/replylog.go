// Package replylog passes a driver's raw request and reply to the client check, which shows them to the user.
package replylog

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ErrClient is wrapped by the error for a mistake in the client, whether the check or a driver finds it.
var ErrClient = errors.New("the client check failed")

// ErrInconclusive is wrapped by the error of a check that could not test the client. The run continues with a warning.
var ErrInconclusive = errors.New("the client check was inconclusive")

// InvalidRequest marks the error for a reply that blames the request, and not the state of the cluster.
type InvalidRequest struct{ Err error }

func (e InvalidRequest) Error() string { return e.Err.Error() }
func (e InvalidRequest) Unwrap() error { return e.Err }

// Entry is the latest request of an operation, and its reply.
type Entry struct {
	Request string
	Status  string // if the protocol has one apart from Reply
	Reply   string
	// Malformed means that the reply lacks what the driver needs.
	Malformed bool
	// Driver is the key of the driver in a subject file.
	Driver string

	// Option is the key of the request among the driver's options, such as set.add. The remaining fields are set only
	// by the drivers that have such keys.
	Option string `json:",omitempty"`
	// Absent means that the reply says that the key has no value.
	Absent bool `json:",omitempty"`
	// Rejected means that the reply blames the request, and Unsupported that the server has no such request at all.
	Rejected    bool `json:",omitempty"`
	Unsupported bool `json:",omitempty"`
	// OwnCommand means that a delete uses another command than the protocol's standard one.
	OwnCommand bool `json:",omitempty"`
	// Tokenless means that the options describe a session token, and the reply has none.
	Tokenless bool `json:",omitempty"`
	// Stored is the text that an inspection has found in a replica, which keeps only numbers.
	Stored string `json:",omitempty"`
	// Advice lists the possible remedies for a failed readiness check.
	Advice []string `json:",omitempty"`
}

// longestText bounds what is shown of a request or a reply.
const longestText = 400

// Row formats one part of an exchange as an indented line that follows an error. It returns "" for an empty text.
func Row(label, text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return ""
	}
	return fmt.Sprintf("\n  %-9s  %s", label, textfmt.Printable(textfmt.Clip(text, longestText)))
}

// Explain returns the lines that follow the error of a readiness check, or "" if the driver has no advice.
func (e *Entry) Explain() string {
	if e.Advice == nil {
		return ""
	}
	return Row("request", e.Request) + Row("reply", e.Status+" "+e.Reply) + "\n  " + strings.Join(e.Advice, "\n  ") + "\n"
}

type key struct{}

// With returns a context in which a driver fills in e. The context must serve one request at a time.
func With(ctx context.Context, e *Entry) context.Context { return context.WithValue(ctx, key{}, e) }

// From returns the entry to fill in, or nil if the caller wants none.
func From(ctx context.Context) *Entry {
	e, _ := ctx.Value(key{}).(*Entry)
	return e
}

// NoteStored sets [Entry.Stored], if the caller wants an entry.
func NoteStored(ctx context.Context, text string) {
	if e := From(ctx); e != nil {
		e.Stored = text
	}
}
