package httpkv

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

var requestPattern = regexp.MustCompile(`(?s)^(?:([A-Z]+)\s+)?(/\S*)\s*(.*)$`)

// ParseRequest reads "METHOD /path body". The default method is GET.
func ParseRequest(text string) (Request, error) {
	m := requestPattern.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return Request{}, fmt.Errorf(`%q is not a request: write a method, a path and optionally a body, `+
			`as in "PUT /kv/{key} {value}"`, text)
	}
	if _, err := url.ParseRequestURI(m[2]); err != nil {
		return Request{}, err
	}
	return Request{Method: cmp.Or(m[1], http.MethodGet), Path: m[2], Body: m[3]}, nil
}

// A message is a request without placeholders.
type message struct {
	Request
	header   http.Header // in addition to API.Header
	op       request.Op
	operands request.Operands
}

// fill returns a request with its placeholders replaced; see Request.
func (c *carrier) fill(op request.Op, o request.Operands) message {
	r := c.requests[op]
	path, query, asks := strings.Cut(r.Path, "?")
	target := o.Fill(path, url.PathEscape)
	if asks {
		target += "?" + o.Fill(query, url.QueryEscape)
	}

	filled := Request{r.Method, target, c.fillBody(op, o)}
	return message{Request: filled, header: c.fillHeader(op, o), op: op, operands: o}
}

// fillHeader omits a header that would send an empty context or session token.
func (c *carrier) fillHeader(op request.Op, o request.Operands) http.Header {
	header := http.Header{}
	add := func(name, value string) {
		lacksContext := o.Context == "" && strings.Contains(value, "{context}")
		lacksToken := o.Session == "" && sendsSession(value)
		if !lacksContext && !lacksToken {
			header.Add(name, o.Fill(value, request.Verbatim))
		}
	}

	for name, values := range c.api.Headers[op.String()] {
		for _, value := range values {
			add(name, value)
		}
	}
	for name, values := range c.api.Header {
		if slices.ContainsFunc(values, sendsSession) && header[name] == nil {
			add(name, values[0])
		}
	}
	if name := c.table.SessionHeader; name != "" && header.Get(name) == "" {
		add(name, "{session}")
	}
	return header
}

func sendsSession(template string) bool { return strings.Contains(template, "{session}") }

func (c *carrier) fillBody(op request.Op, o request.Operands) string {
	template := c.requests[op].Body
	if template == "" {
		return ""
	}

	key, old, value := o.Key, o.Old, o.Value
	if c.api.Base64 {
		encode := base64.StdEncoding.EncodeToString
		key, old = encode([]byte(key)), encode([]byte(old))
		if op != request.CounterAdd { // An amount is a number.
			value = encode([]byte(value))
		}
	}

	expected, quoted := old, quote(old)
	if old == "" {
		expected, quoted = "null", "null"
	}
	return o.Fill(template, request.Verbatim,
		`"{key}"`, quote(key), "{key}", key,
		`"{value}"`, quote(value), "{value}", value,
		`"{old}"`, quoted, "{old}", expected,
		`"{context}"`, quote(o.Context), "{context}", cmp.Or(o.Context, "null"),
		`"{session}"`, quote(o.Session), "{session}", cmp.Or(o.Session, "null"),
	)
}

// build creates the HTTP request without replacing placeholders.
func (c *carrier) build(ctx context.Context, m *message) (*http.Request, error) {
	q, err := http.NewRequestWithContext(ctx, m.Method, "http://"+c.addr+m.Path, strings.NewReader(m.Body))
	if err != nil {
		return nil, fmt.Errorf("httpkv: %s %s is not a valid request: %w", m.Method, m.Path, err)
	}

	if c.api.Header != nil {
		q.Header = c.api.Header.Clone()
		maps.DeleteFunc(q.Header, func(_ string, values []string) bool { return slices.ContainsFunc(values, sendsSession) })
	}
	maps.Copy(q.Header, m.header)
	if q.Header.Get("Content-Type") == "" && m.Body != "" {
		q.Header.Set("Content-Type", "application/json")
	}
	q.Host = cmp.Or(q.Header.Get("Host"), q.Host)

	if entry := replylog.From(ctx); entry != nil {
		*entry = replylog.Entry{Request: m.Method + " " + m.Path + " " + m.Body}
	}
	if c.api.Sending != nil {
		c.api.Sending(ctx, m.Request)
	}
	return q, nil
}

// quote returns a text as a JSON string.
func quote(text string) string {
	b, _ := json.Marshal(text) // cannot fail for a string
	return string(b)
}
