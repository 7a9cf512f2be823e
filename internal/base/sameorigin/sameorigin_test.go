package sameorigin

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck(t *testing.T) {
	const here, evil = "127.0.0.1:7801", "evil.example:7801"
	type header = map[string]string
	for name, c := range map[string]struct {
		method, host string
		header       header
		want         error
	}{
		"curl":                          {"POST", here, header{"User-Agent": "curl/8.5", "Content-Type": "application/x-www-form-urlencoded"}, nil},
		"a program that uses a name":    {"PUT", "node0.example.com:7801", header{"User-Agent": "Go-http-client/1.1"}, nil},
		"typed into the address bar":    {"GET", here, header{"Sec-Fetch-Site": "none", "Sec-Fetch-Mode": "navigate"}, nil},
		"a link on another site":        {"GET", here, header{"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "navigate"}, nil},
		"a script from another site":    {"GET", here, header{"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "no-cors"}, ErrSite},
		"another port of this machine":  {"POST", here, header{"Sec-Fetch-Site": "same-site", "Origin": "http://127.0.0.1:9000"}, ErrSite},
		"a browser without Sec-Fetch":   {"POST", here, header{"Origin": "http://evil.example"}, ErrSite},
		"a file on the disk":            {"POST", here, header{"Origin": "null"}, ErrSite},
		"an old browser's form":         {"POST", here, header{"User-Agent": "Mozilla/5.0", "Content-Type": "text/plain"}, ErrSite},
		"a page of this server":         {"POST", here, header{"Origin": "http://" + here}, nil},
		"DNS rebinding, a change":       {"POST", evil, header{"Origin": "http://" + evil}, ErrName},
		"DNS rebinding, a read":         {"GET", evil, header{"User-Agent": "Mozilla/5.0"}, ErrName},
		"DNS rebinding, another agent":  {"GET", evil, header{"User-Agent": "curl/8.5", "Accept-Language": "en"}, ErrName},
		"DNS rebinding, with languages": {"GET", "[::1].evil.example", header{"Accept-Language": "*"}, ErrName},
	} {
		r := httptest.NewRequest(c.method, "/v1/members", http.NoBody)
		r.Host = c.host
		for k, v := range c.header {
			r.Header.Set(k, v)
		}
		require.Equal(t, c.want, Check(r), name)
	}
}

func TestByAddress(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.1:80": true, "127.0.0.1": true, "[::1]:80": true, "[::1]": true, "localhost:80": true, "10.1.2.3:7801": true,
		"": false, "evil.example": false, "127.0.0.1.evil.example:80": false, "localhost.evil.example": false,
	} {
		require.Equal(t, want, ByAddress(host), host)
	}
}
