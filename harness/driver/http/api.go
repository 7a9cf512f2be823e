package http

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/internal/request"
)

var (
	firstElement  = regexp.MustCompile(`(^|[.\[])0($|[.\]])`)
	etcdRange     = regexp.MustCompile(`^\$?\.?kvs[.\[]0\]?\.value$`)
	headerPattern = regexp.MustCompile("^[-0-9A-Za-z!#$%&'*+.^_`|~]+$")
)

// api translates and validates the options. Its Delete is empty if the store cannot delete.
func (d Driver) api() (httpkv.API, error) {
	a := httpkv.API{Value: d.Value, Swapped: d.Swapped, Seen: d.Seen, OmitsEmpty: d.OmitsEmpty, Base64: d.Base64}
	a.LocalValue, a.NotAReplica, a.SiblingStatus = d.LocalValue, d.Status.NotAReplica, d.Status.Siblings
	a.ContextHeader, a.ContextField, a.InitialContext = d.ContextHeader, d.ContextField, d.InitialContext
	a.Succeeded, a.Error = d.Succeeded, d.Error
	a.Requests = d.Requests
	a.Exact = true
	if d.Protocol != nil {
		a.Transport = d.Protocol.Transport
	}
	a.NoSiblings = d.Siblings == "none"
	if !a.NoSiblings {
		a.Siblings = d.Siblings
	}
	if d.CAS == "" && d.Create+d.Swapped+d.Seen != "" {
		return a, errors.New("create, swapped and seen have no effect without cas")
	}
	var err error
	if a.Status, err = d.Status.meanings(); err != nil {
		return a, err
	}
	if a.Header, err = header(d.Headers, d.SecretHeaders); err != nil {
		return a, err
	}
	if d.SessionHeader != "" && !headerPattern.MatchString(d.SessionHeader) {
		return a, request.Mistake("session-header", "%q is not the name of a header", d.SessionHeader)
	}
	if err := d.setRequests(&a); err != nil {
		return a, err
	}
	return a, d.setRequestHeaders(&a)
}

func (d Driver) setRequestHeaders(a *httpkv.API) (err error) {
	defined := map[string]string{
		"read": a.Read.Path, "write": a.Write.Path, "delete": a.Delete.Path, "cas": a.CAS.Path, "create": a.Create.Path,
		"local": a.Local.Path, "set.add": d.Set.Add, "set.remove": d.Set.Remove, "set.read": d.Set.Read,
		"set.local": d.Set.Local, "counter.add": d.Counter.Add, "counter.read": d.Counter.Read,
		"counter.local": d.Counter.Local,
	}
	a.Headers = map[string]http.Header{}
	for _, name := range slices.Sorted(maps.Keys(d.RequestHeaders)) {
		if defined[name] == "" {
			return fmt.Errorf("request-headers has %q: use the key of a request, such as read or set.add, "+
				"and define that request", name)
		}
		a.Headers[name], err = header(d.RequestHeaders[name])
		if err != nil {
			return fmt.Errorf("request-headers.%s: %w", name, err)
		}
	}
	return nil
}

// setRequests parses the requests for registers, with their defaults.
func (d Driver) setRequests(a *httpkv.API) (err error) {
	if d.Read != request.None {
		if err := d.deriveRequests(); err != nil {
			return err
		}
	}

	for _, o := range []struct {
		op   request.Op
		to   *httpkv.Request
		text string
	}{
		{request.Read, &a.Read, d.Read}, {request.Write, &a.Write, d.Write}, {request.Delete, &a.Delete, d.Delete},
		{request.CAS, &a.CAS, d.CAS}, {request.Create, &a.Create, d.Create}, {request.Local, &a.Local, d.Local},
	} {
		if o.text == "" || o.text == request.None {
			continue
		}

		if *o.to, err = httpkv.ParseRequest(o.text); err != nil {
			return request.Mistake(o.op.String(), "%w", err)
		}
		if o.op.Changes() && strings.HasPrefix(strings.TrimSpace(o.text), "/") {
			return request.Mistake(o.op.String(), "%q has no method", o.text)
		}
	}
	return nil
}

// deriveRequests fills in the defaults of read, write and delete.
func (d *Driver) deriveRequests() error {
	d.Read = cmp.Or(d.Read, "GET /kv/{key}")
	read, err := httpkv.ParseRequest(d.Read)
	if err != nil || !request.HasKey(d.Read) {
		return nil // The mistake in read is reported first.
	}

	if path, _, _ := strings.Cut(read.Path, "?"); read.Method == http.MethodGet && request.HasKey(path) {
		d.Write = cmp.Or(d.Write, "PUT "+path)
		d.Delete = cmp.Or(d.Delete, "DELETE "+path)
	}
	if d.Write == "" {
		return errors.New("write is needed, because it cannot be derived from read")
	}

	write, err := httpkv.ParseRequest(d.Write)
	if err == nil && write.Body == "" && !strings.Contains(write.Path, "{value}") {
		d.Write += " {value}"
	}
	return nil
}

// checkLocal validates the options that describe the response to a local read.
func checkLocal(a httpkv.API) error {
	if a.LocalValue == "" && a.NotAReplica == nil {
		return nil
	}
	if a.Local == (httpkv.Request{}) && a.Requests.Set.Local+a.Requests.Counter.Local == "" {
		return errors.New("local-value and status.not-a-replica have no effect without local")
	}
	_, err := (Status{Unknown: a.NotAReplica}).meanings()
	return err
}

func (s Status) meanings() (map[int]httpkv.Meaning, error) {
	meanings := map[int]httpkv.Meaning{}
	for meaning, codes := range [...][]int{
		httpkv.Done: s.Done, httpkv.Unchanged: s.Unchanged, httpkv.Absent: s.Absent, httpkv.Mismatch: s.Mismatch, httpkv.Unknown: s.Unknown,
	} {
		for _, code := range codes {
			if _, twice := meanings[code]; twice {
				return nil, fmt.Errorf("status: %d is listed twice", code)
			}
			if code < 200 || code > 599 {
				return nil, fmt.Errorf("status: %d is not between 200 and 599", code)
			}
			meanings[code] = httpkv.Meaning(meaning)
		}
	}
	return meanings, nil
}

func header(sets ...map[string]string) (http.Header, error) {
	header := http.Header{}
	for _, headers := range sets {
		for _, name := range slices.Sorted(maps.Keys(headers)) {
			switch {
			case !headerPattern.MatchString(name):
				return nil, fmt.Errorf("%q is not the name of a header", name)
			case strings.ContainsFunc(headers[name], unicode.IsControl):
				return nil, fmt.Errorf("the value of the header %s has a line break or another control character", name)
			case header.Values(name) != nil:
				return nil, fmt.Errorf("the header %s is set twice", name)
			}
			header.Set(name, headers[name])
		}
	}
	return header, nil
}

// sends reports whether a request or its own headers have a placeholder.
func (d Driver) sends(name, template, word string) bool {
	return strings.Contains(fmt.Sprint(template, d.RequestHeaders[name]), word)
}

// checkContext validates the options for contexts and siblings.
func (d Driver) checkContext(a httpkv.API) error {
	inWrite, inDelete := d.sends("write", d.Write, "{context}"), d.sends("delete", d.Delete, "{context}")
	inCAS := d.sends("cas", d.CAS, "{context}")
	sent := inWrite || inDelete || inCAS || d.sends("create", d.Create, "{context}")
	switch {
	case d.sends("read", d.Read, "{context}"), d.sends("local", d.Local, "{context}"):
		return errors.New("a read cannot send {context}")
	case sent && (d.ContextHeader == "") == (d.ContextField == ""):
		return errors.New("{context} needs either context-header or context-field")
	case !sent && d.ContextHeader+d.ContextField+d.InitialContext != "":
		return errors.New("the context has no effect: put {context} into a request or its request-headers")
	case inCAS && d.Create+d.InitialContext == "":
		return errors.New("an absent key has no version for cas: set create or initial-context")
	case a.Siblings == "" && a.SiblingStatus != nil:
		return errors.New("status.siblings has no effect without siblings")
	case a.Siblings == "":
		return nil
	case strings.Count(a.Siblings, "*") != 1:
		return errors.New("siblings needs one * for the index of the array, as in values.* or siblings.*.value")
	case d.CAS != "":
		return errors.New("a key with siblings has no single value to compare: remove cas")
	case !inWrite:
		return errors.New("siblings needs {context} in write or its request-headers")
	case !inDelete && a.Delete.Method != "":
		return errors.New(`siblings needs {context} in delete or its request-headers, or "delete: none"`)
	}
	_, err := Status{Unknown: a.SiblingStatus}.meanings()
	return err
}
