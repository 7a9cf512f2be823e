package httpkv

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// operands are the values of a request's placeholders.
type operands struct{ key, old, value, token string }

// A message is a request without placeholders.
type message struct {
	Request
	header  http.Header // in addition to API.Header
	key     string
	changes bool // it must take effect at most once
}

// fill returns the request with its placeholders replaced; see Request.
func (r Request) fill(c *client, own http.Header, o operands) message {
	o.token = cmp.Or(o.token, c.api.InitialContext)
	path, query, asks := strings.Cut(r.Path, "?")
	target := o.replace(path, url.PathEscape)
	if asks {
		target += "?" + o.replace(query, url.QueryEscape)
	}
	header := http.Header{}
	for name, values := range own {
		for _, value := range values {
			if o.token != "" || !strings.Contains(value, "{context}") {
				header.Add(name, o.replace(value, verbatim))
			}
		}
	}
	key, old, value := o.key, o.old, o.value
	if c.api.Base64 {
		encode := base64.StdEncoding.EncodeToString
		key, old, value = encode([]byte(key)), encode([]byte(old)), encode([]byte(value))
	}
	expected, quoted := old, quote(old)
	if old == "" {
		expected, quoted = "null", "null"
	}
	body := o.replace(r.Body, verbatim,
		`"{key}"`, quote(key), "{key}", key,
		`"{value}"`, quote(value), "{value}", value,
		`"{old}"`, quoted, "{old}", expected,
		`"{context}"`, quote(o.token), "{context}", cmp.Or(o.token, "null"),
	)
	return message{Request: Request{r.Method, target, body}, header: header, key: o.key}
}

// build creates the HTTP request without replacing placeholders.
func (r Request) build(ctx context.Context, c *client, own http.Header) (*http.Request, error) {
	q, err := http.NewRequestWithContext(ctx, r.Method, "http://"+c.addr+r.Path, strings.NewReader(r.Body))
	if err != nil {
		return nil, fmt.Errorf("httpkv: %s %s is not a valid request: %w", r.Method, r.Path, err)
	}
	if c.api.Header != nil {
		q.Header = c.api.Header.Clone()
	}
	maps.Copy(q.Header, own)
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

// replace replaces the placeholders of a template with the escaped operands, unless a pair of overrides matches.
func (o operands) replace(template string, escape func(string) string, overrides ...string) string {
	if !strings.Contains(template, "{") {
		return template
	}
	pairs := append(overrides,
		"{key}", escape(o.key), "{value}", escape(o.value), "{old}", escape(o.old), "{context}", escape(o.token))
	if strings.Contains(template, "{key64") || strings.Contains(template, "{keyuuid}") {
		pairs = append(pairs,
			"{key64}", escape(base64.StdEncoding.EncodeToString([]byte(o.key))),
			"{key64url}", escape(base64.URLEncoding.EncodeToString([]byte(o.key))),
			"{keyuuid}", uuidOf(o.key))
	}
	var used []string // building a Replacer is slow, and most templates have one placeholder
	for pair := range slices.Chunk(pairs, 2) {
		if strings.Contains(template, pair[0]) {
			used = append(used, pair...)
		}
	}
	if len(used) == 2 {
		return strings.ReplaceAll(template, used[0], used[1])
	}
	return strings.NewReplacer(used...).Replace(template)
}

// uuidOf returns a UUID of version 8, which RFC 9562 leaves to applications, made of the key's hash.
func uuidOf(key string) string {
	sum := sha256.Sum256([]byte(key))
	sum[6] = sum[6]&0x0f | 0x80
	sum[8] = sum[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
}

func verbatim(text string) string { return text }

// quote returns a text as a JSON string.
func quote(text string) string {
	b, _ := json.Marshal(text) // cannot fail for a string
	return string(b)
}
