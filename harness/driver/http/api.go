package http

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/harness/httpkv"
)

var (
	requestPattern = regexp.MustCompile(`(?s)^(?:([A-Z]+)\s+)?(/\S*)\s*(.*)$`)
	firstElement   = regexp.MustCompile(`(^|[.\[])0($|[.\]])`)
	etcdRange      = regexp.MustCompile(`^\$?\.?kvs[.\[]0\]?\.value$`)
	anyKey         = regexp.MustCompile(`\{key(64|64url|uuid)?\}`)
	headerPattern  = regexp.MustCompile("^[-0-9A-Za-z!#$%&'*+.^_`|~]+$")
)

// parseRequest reads "METHOD /path body". The default method is GET.
func parseRequest(text string) (httpkv.Request, error) {
	m := requestPattern.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return httpkv.Request{}, fmt.Errorf(`%q is not a request: write a method, a path and optionally a body, as in "PUT /kv/{key} {value}"`, text)
	}
	if _, err := url.ParseRequestURI(m[2]); err != nil {
		return httpkv.Request{}, err
	}
	return httpkv.Request{Method: cmp.Or(m[1], http.MethodGet), Path: m[2], Body: m[3]}, nil
}

// api translates and validates the options. Its Delete is empty if the store cannot delete.
func (d Driver) api() (httpkv.API, error) {
	a := httpkv.API{Value: d.Value, Swapped: d.Swapped, Seen: d.Seen, OmitsEmpty: d.OmitsEmpty, Base64: d.Base64}
	a.LocalValue, a.NotAReplica, a.SiblingStatus = d.LocalValue, d.Status.NotAReplica, d.Status.Siblings
	a.ContextHeader, a.ContextField, a.InitialContext = d.ContextHeader, d.ContextField, d.InitialContext
	a.Succeeded, a.Error = d.Succeeded, d.Error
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
	if err := d.setRequests(&a); err != nil {
		return a, err
	}
	return a, d.setRequestHeaders(&a)
}

func (d Driver) setRequestHeaders(a *httpkv.API) (err error) {
	requests := map[string]httpkv.Request{
		"read": a.Read, "write": a.Write, "delete": a.Delete, "cas": a.CAS, "create": a.Create, "local": a.Local,
	}
	a.Headers = map[string]http.Header{}
	for _, name := range slices.Sorted(maps.Keys(d.RequestHeaders)) {
		if requests[name].Method == "" {
			return fmt.Errorf("request-headers has %q: use read, write, delete, cas, create or local, "+
				"and define that request", name)
		}
		a.Headers[name], err = header(d.RequestHeaders[name])
		if err != nil {
			return fmt.Errorf("request-headers.%s: %w", name, err)
		}
	}
	return nil
}

func (d Driver) setRequests(a *httpkv.API) (err error) {
	if a.Read, err = operation("read", cmp.Or(d.Read, "GET /kv/{key}"), "{key}"); err != nil {
		return err
	}
	if path, _, _ := strings.Cut(a.Read.Path, "?"); a.Read.Method == http.MethodGet && anyKey.MatchString(path) {
		d.Write, d.Delete = cmp.Or(d.Write, "PUT "+path), cmp.Or(d.Delete, "DELETE "+path)
	}
	switch write, err := parseRequest(d.Write); {
	case d.Write == "":
		return errors.New("write is needed, because it cannot be derived from read")
	case err == nil && write.Body == "" && !strings.Contains(write.Path, "{value}"):
		d.Write += " {value}"
	}
	if d.Delete == "none" {
		d.Delete = ""
	}
	compares := d.sends("cas", d.CAS, "{context}") || d.sends("cas", d.CAS, "{old}")
	if d.CAS != "" && !compares {
		return fmt.Errorf("cas: %q has no {old} or {context} in its path, body or request-headers", d.CAS)
	}
	for _, o := range []struct {
		to           *httpkv.Request
		name, text   string
		placeholders []string
	}{
		{&a.Write, "write", d.Write, []string{"{key}", "{value}"}},
		{&a.Delete, "delete", d.Delete, []string{"{key}"}},
		{&a.CAS, "cas", d.CAS, []string{"{key}", "{value}"}},
		{&a.Create, "create", d.Create, []string{"{key}", "{value}"}},
		{&a.Local, "local", d.Local, []string{"{key}"}},
	} {
		if o.text == "" {
			continue
		}
		if *o.to, err = operation(o.name, o.text, o.placeholders...); err != nil {
			return err
		}
		if o.name != "local" && strings.HasPrefix(strings.TrimSpace(o.text), "/") {
			return fmt.Errorf("%s: %q has no method", o.name, o.text)
		}
	}
	return nil
}

// checkLocal validates the options that describe the response to a local read.
func checkLocal(a httpkv.API) error {
	if a.LocalValue == "" && a.NotAReplica == nil {
		return nil
	}
	if a.Local == (httpkv.Request{}) {
		return errors.New("local-value and status.not-a-replica have no effect without local")
	}
	if _, err := (Status{Unknown: a.NotAReplica}).meanings(); err != nil {
		return err
	}
	client, err := a.Open("") // validates without connecting
	if err != nil {
		return err
	}
	return client.Close()
}

// operation parses the request of an option, which must contain the placeholders.
func operation(option, text string, placeholders ...string) (httpkv.Request, error) {
	r, err := parseRequest(text)
	if err != nil {
		return r, fmt.Errorf("%s: %w", option, err)
	}
	for _, p := range placeholders {
		if !strings.Contains(anyKey.ReplaceAllString(text, "{key}"), p) {
			return r, fmt.Errorf("%s: %q has no %s in its path or body", option, text, p)
		}
	}
	return r, nil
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
func (d Driver) sends(name, request, word string) bool {
	return strings.Contains(fmt.Sprint(request, d.RequestHeaders[name]), word)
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
