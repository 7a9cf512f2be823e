// Package sameorigin rejects cross-origin browser requests to a local server. Listening on loopback is not enough,
// because every page in the user's browser can reach that address.
//
// Requests that do not come from a browser are always allowed.
package sameorigin

import (
	"errors"
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// ByAddress reports whether a Host header is an IP address or localhost. An attacker could resolve any other name to
// this server, and so appear as the same origin (DNS rebinding).
func ByAddress(host string) bool {
	name := host
	if h, _, err := net.SplitHostPort(host); err == nil {
		name = h
	}
	_, err := netip.ParseAddr(strings.Trim(name, "[]"))
	return err == nil || name == "localhost"
}

// The errors of [Check].
var (
	ErrName = errors.New("a browser must address this server by its IP address or as localhost, " +
		"because any site can point a host name at it")
	ErrSite = errors.New("cross-origin requests from web pages are refused")
)

var crossOrigin = http.NewCrossOriginProtection()

// Check returns an error if a request must be refused. It allows navigation, requests from this server's own pages, and
// clients other than browsers.
func Check(r *http.Request) error {
	if !sentBy(r) {
		return nil
	}
	if !ByAddress(r.Host) {
		return ErrName
	}
	site := r.Header.Get("Sec-Fetch-Site")
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		// A foreign page cannot read the response, but can run it as a script. Following a link is allowed.
		if (site == "cross-site" || site == "same-site") && r.Header.Get("Sec-Fetch-Mode") != "navigate" {
			return ErrSite
		}
		return nil
	}
	// Old browsers send neither header with a form, so its origin is unknown.
	if site == "" && r.Header.Get("Origin") == "" || crossOrigin.Check(r) != nil {
		return ErrSite
	}
	return nil
}

// sentBy reports whether a browser sent the request. For a host name without TLS, browsers send no Sec-Fetch headers,
// and no Origin with a GET. A page can change User-Agent, but cannot remove Accept-Language.
func sentBy(r *http.Request) bool {
	for _, name := range []string{"Sec-Fetch-Site", "Origin", "Accept-Language", "Referer"} {
		if _, there := r.Header[name]; there {
			return true
		}
	}
	return strings.HasPrefix(r.UserAgent(), "Mozilla/")
}
