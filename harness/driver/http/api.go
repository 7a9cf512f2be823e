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
	a.LocalValue, a.NotAReplica = d.LocalValue, d.Status.NotAReplica
	if d.CAS == "" && d.Create+d.Swapped+d.Seen != "" {
		return a, errors.New("create, swapped and seen have no effect without cas")
	}
	var err error
	if a.Status, err = d.Status.meanings(); err != nil {
		return a, err
	}
	if a.Header, err = d.header(); err != nil {
		return a, err
	}
	return a, d.setRequests(&a)
}

func (d Driver) setRequests(a *httpkv.API) (err error) {
	if a.Read, err = operation("read", cmp.Or(d.Read, "GET /kv/{key}"), "{key}"); err != nil {
		return err
	}
	if path, _, _ := strings.Cut(a.Read.Path, "?"); a.Read.Method == http.MethodGet && strings.Contains(path, "{key}") {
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
	for _, o := range []struct {
		to           *httpkv.Request
		name, text   string
		placeholders []string
	}{
		{&a.Write, "write", d.Write, []string{"{key}", "{value}"}},
		{&a.Delete, "delete", d.Delete, []string{"{key}"}},
		{&a.CAS, "cas", d.CAS, []string{"{key}", "{old}", "{value}"}},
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
		if !strings.Contains(text, p) {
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

func (d Driver) header() (http.Header, error) {
	header := http.Header{}
	for _, headers := range []map[string]string{d.Headers, d.SecretHeaders} {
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
