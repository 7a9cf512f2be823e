// Package sameorigin tells the requests that a web page may make of a server on
// somebody's machine from those that it may not. A server that listens on loopback is
// reached by every page that is open in a browser there.
//
// Programs are none of its business: what no browser sends is let through. The
// package knows neither the store nor the results.
package sameorigin

import (
	"errors"
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// ByAddress says that a Host header is an address or localhost, and no name that
// somebody may have made lead here to be taken for the same site (DNS rebinding).
func ByAddress(host string) bool {
	name := host
	if h, _, err := net.SplitHostPort(host); err == nil {
		name = h
	}
	_, err := netip.ParseAddr(strings.Trim(name, "[]"))
	return err == nil || name == "localhost"
}

// What Check refuses.
var (
	ErrName = errors.New("a browser must address this server by its IP address or as localhost, because any site can point a host name at it")
	ErrSite = errors.New("cross-origin requests from web pages are refused")
)

var crossOrigin = http.NewCrossOriginProtection()

// Check returns why a request is refused, nil for what a person asks for in a browser,
// a page of this server, or a program.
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
		// A page cannot read the answer, but can run it as a script. A link may
		// lead here.
		if (site == "cross-site" || site == "same-site") && r.Header.Get("Sec-Fetch-Mode") != "navigate" {
			return ErrSite
		}
		return nil
	}
	// An old browser says nothing of where a form comes from.
	if site == "" && r.Header.Get("Origin") == "" || crossOrigin.Check(r) != nil {
		return ErrSite
	}
	return nil
}

// sentBy says whether a browser has sent a request. To a name without TLS it sends no
// Sec-Fetch headers, and no Origin with a GET; a page can change its User-Agent, and
// cannot take out the languages.
func sentBy(r *http.Request) bool {
	for _, name := range []string{"Sec-Fetch-Site", "Origin", "Accept-Language", "Referer"} {
		if _, there := r.Header[name]; there {
			return true
		}
	}
	return strings.HasPrefix(r.UserAgent(), "Mozilla/")
}
