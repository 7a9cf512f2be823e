// Package httpkv is a client for key-value stores with an HTTP API, written in any language. It classifies errors as
// definite or unknown, which is easy to get wrong in a client.
//
// An [API] maps operations to requests, and describes the responses. [API.Open], [API.Inspect] and [API.Ready]
// implement the corresponding methods of a [harness.System]. They take a node's address, and are independent of the
// world.
package httpkv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/request"
)

// API says how a store is used. The zero API is that of a store with
//
//	GET    /kv/{key}   200 with the value, 404 if there is none
//	PUT    /kv/{key}   stores the body
//	DELETE /kv/{key}
//
// Values are whole numbers, or arrays of them such as [3,1,2]: valid JSON and
// valid text.
type API struct {
	// Path is the path of every operation that has none of its own. "" means
	// /kv/{key}.
	Path string
	// Read, Write and Delete are the requests of these operations. Fields that are
	// empty are as above.
	Read, Write, Delete Request
	// CAS is the request of a compare-and-set. It must say where {old} and {value}
	// go; its method is POST by default. The zero Request means that the store has
	// none.
	CAS Request
	// Create is the request of a compare-and-set that expects an absent key. Fields
	// that are empty are those of CAS, with null for {old} in the body and nothing
	// for it in the path.
	Create Request
	// Local reads what the node itself holds, without asking another one. Fields that
	// are empty are those of Read. The zero Request means that the store has no such
	// request.
	Local Request
	// LocalValue is where the answer to Local has the value, if that differs from Value; "." means the
	// whole body.
	LocalValue string
	// NotAReplica lists the statuses with which Local answers for a key that the node is not meant to hold.
	// They must differ from the status of a key that is merely absent.
	NotAReplica []int
	// Header is sent with every request. Content-Type is application/json if it is
	// not given.
	Header http.Header
	// Headers has further headers for the requests "read", "write", "delete", "cas", "create" and "local", and for
	// those of Requests, such as "set.add". They override Header and may have placeholders. A header with {context} or
	// {session} is omitted if that is empty.
	Headers map[string]http.Header

	// ContextHeader or ContextField is where the answer to a read has its context, such as a version. A change
	// sends that of the client's last read of the key as {context}, or else InitialContext. A CAS with {context}
	// compares versions, and needs no {old}.
	ContextHeader, ContextField, InitialContext string
	// Siblings is where the answer to a read lists concurrent values, such as "siblings.*.value". The client then
	// runs only the workload siblings.
	Siblings string
	// SiblingStatus, if set, lists the only statuses that come with Siblings. Other answers have one Value.
	SiblingStatus []int
	// NoSiblings declares that an array from which Value selects the first element has no siblings.
	// It does not change what the client does.
	NoSiblings bool

	// Value is where the answer to a read has the value: the name of a field of a
	// JSON object, or a path such as "node.value" or "kvs.0.value". ""
	// means the whole body. A JSON string counts as its text. Null and an empty
	// text mean that the key is absent. A path may contain {key}.
	Value string
	// Swapped is where the answer to a CAS says true if it was done, for stores
	// that answer 200 in any case. "" means that the status says it.
	Swapped string
	// Seen is where the answer to a refused CAS has the value that the key had; "."
	// means the whole body. "" means that the store does not say it.
	Seen string
	// Succeeded and Error are for stores that report a failure with a status that means [Done]. Succeeded is where the
	// answer to a write or a deletion says true, and Error is where any answer has a message if the request failed.
	// Error may list several places, separated by " or ". The outcome of such a failure is unknown.
	Succeeded, Error string
	// Status overrides the default [Meaning] of status codes.
	Status map[int]Meaning
	// OmitsEmpty means that responses omit empty and false fields, as JSON made from Protocol Buffers
	// does. Otherwise a missing field is an error.
	OmitsEmpty bool
	// Base64 means that keys and values are encoded in base64, in bodies and in responses.
	Base64 bool

	// Requests describes the store's own sets and counters, patterns for replies, and session tokens. Its requests
	// have the notation of [ParseRequest].
	Requests driver.Requests

	// Exact means that a request that is set is complete, and takes no fields from another one. An empty
	// Delete then means that the store cannot delete.
	Exact bool
	// Sending, if not nil, is called before each request, with the placeholders replaced.
	Sending func(context.Context, Request)
	// Screen, if not nil, sees each response, and the error that its status means, if any. If it returns an error,
	// such as that one marked with [harness.NotLeader], the request fails with it.
	Screen func(r *http.Response, body []byte, failure error) error
	// Transport, if not nil, returns the transport of one client. It must send a request at most once, and call the
	// hook GotConn of net/http/httptrace before it does. Its method CloseIdleConnections, if any, closes it.
	Transport func(addr string) http.RoundTripper
}

// Request is one request. In Path and Body {key}, {value} and {old} stand for the
// key, the value to write, and the value that a compare-and-set expects. They are
// escaped in a path and a query. In a body a value is a number or an array, and in
// quotes, "{value}", a JSON string. {key64} and {key64url} are the key in padded base64, with the standard and the
// URL alphabet. {keyuuid} is a UUID that is derived from the key, and {keyint} an integer.
type Request struct {
	Method string // such as PUT
	Path   string // may have a query: /kv/{key}?local
	Body   string // such as {"value": {value}}
}

// complete returns the API with its defaults filled in, or an error that says what
// is missing.
func (a API) complete() (API, error) {
	for _, status := range a.NotAReplica {
		if meaning, _ := a.meaning(status); meaning == Done || meaning == Absent {
			return a, fmt.Errorf("the status %d cannot mean not-a-replica, because replicas send it too: "+
				"use another, such as 421, or only declare N", status)
		}
	}
	if a.Siblings != "" && a.hasStructures() {
		return a, errors.New("siblings cannot be combined with a set or a counter: give each its own setting")
	}
	if a.Exact {
		a.Create = cmp.Or(a.Create, a.CAS)
		return a, nil
	}
	if a.Path == "" {
		a.Path = "/kv/{key}"
	}
	a.Read = a.Read.or(Request{Method: http.MethodGet, Path: a.Path})
	a.Write = a.Write.or(Request{Method: http.MethodPut, Path: a.Path})
	a.Delete = a.Delete.or(Request{Method: http.MethodDelete, Path: a.Path})
	if !a.Write.has("{value}") {
		a.Write = a.Write.or(Request{Body: "{value}"})
	}
	err := errors.Join(a.Read.check("Read", "{key}"), a.Write.check("Write", "{key}", "{value}"), a.Delete.check("Delete", "{key}"))
	if a.CAS != (Request{}) {
		a.CAS = a.CAS.or(Request{Method: http.MethodPost, Path: a.Path})
		a.Create = a.Create.or(a.CAS)
		err = errors.Join(err, a.CAS.check("CAS", "{key}", "{value}"), a.Create.check("Create", "{key}", "{value}"))
		if !a.sends("cas", a.CAS, "{context}") && !a.sends("cas", a.CAS, "{old}") {
			err = errors.Join(err, a.CAS.check("CAS", "{old}"))
		}
	}
	if a.Local != (Request{}) {
		a.Local = a.Local.or(a.Read)
		err = errors.Join(err, a.Local.check("Local", "{key}"))
	}
	return a, err
}

// or returns the request with its empty fields taken from another one.
func (r Request) or(other Request) Request {
	if r.Method == "" {
		r.Method = other.Method
	}
	if r.Path == "" {
		r.Path = other.Path
	}
	if r.Body == "" {
		r.Body = other.Body
	}
	return r
}

// sends reports whether a request or its own headers have a placeholder.
func (a *API) sends(name string, r Request, word string) bool {
	return r.has(word) || strings.Contains(fmt.Sprint(a.Headers[name]), word)
}

func (r Request) has(word string) bool {
	if word == "{key}" {
		return request.HasKey(r.Path) || request.HasKey(r.Body)
	}
	return strings.Contains(r.Path, word) || strings.Contains(r.Body, word)
}

func (r Request) check(name string, words ...string) error {
	for _, word := range words {
		if !r.has(word) {
			return fmt.Errorf("httpkv: API.%s is %s %s with the body %q: put %s in its path or body", name, r.Method, r.Path, r.Body, word)
		}
	}
	return nil
}
