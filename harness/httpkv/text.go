package httpkv

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// fill builds the request with its placeholders replaced; see Request.
func (r Request) fill(ctx context.Context, c *client, key, old, value string) (*http.Request, error) {
	path, query, asks := strings.Cut(r.Path, "?")
	target := escape(path, url.PathEscape, key, old, value)
	if asks {
		target += "?" + escape(query, url.QueryEscape, key, old, value)
	}
	if c.api.Base64 {
		encode := base64.StdEncoding.EncodeToString
		key, old, value = encode([]byte(key)), encode([]byte(old)), encode([]byte(value))
	}
	expected, quoted := old, quote(old)
	if old == "" {
		expected, quoted = "null", "null"
	}
	body := strings.NewReplacer(
		`"{key}"`, quote(key), "{key}", key,
		`"{value}"`, quote(value), "{value}", value,
		`"{old}"`, quoted, "{old}", expected,
	).Replace(r.Body)
	return Request{r.Method, target, body}.build(ctx, c)
}

// build creates the HTTP request without replacing placeholders.
func (r Request) build(ctx context.Context, c *client) (*http.Request, error) {
	q, err := http.NewRequestWithContext(ctx, r.Method, "http://"+c.addr+r.Path, strings.NewReader(r.Body))
	if err != nil {
		return nil, fmt.Errorf("httpkv: %s %s is not a valid request: %w", r.Method, r.Path, err)
	}
	if c.api.Header != nil {
		q.Header = c.api.Header.Clone()
	}
	if q.Header.Get("Content-Type") == "" && r.Body != "" {
		q.Header.Set("Content-Type", "application/json")
	}
	q.Host = cmp.Or(q.Header.Get("Host"), q.Host)
	if entry := replylog.From(ctx); entry != nil {
		*entry = replylog.Entry{Request: r.Method + " " + r.Path + " " + r.Body}
	}
	if c.api.Sending != nil {
		c.api.Sending(ctx, r)
	}
	return q, nil
}

func escape(template string, f func(string) string, key, old, value string) string {
	return strings.NewReplacer("{key}", f(key), "{value}", f(value), "{old}", f(old)).Replace(template)
}

// quote returns a text as a JSON string.
func quote(text string) string {
	b, _ := json.Marshal(text) // cannot fail for a string
	return string(b)
}
