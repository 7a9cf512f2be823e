// Package location reads the header Location of HTTP redirects, for clients and for the steps of a subject file.
package location

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// MostRedirects bounds the redirects that one request follows.
const MostRedirects = 10

// statuses send a request elsewhere. 303 sends only for the result of one.
var statuses = []int{
	http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect,
}

// A Location is the destination of a redirect.
type Location struct {
	// Authority is the host and the port as the response gave them, with the scheme unless that is http.
	Authority string
	// Relative means that the host and the port are those of the request.
	Relative bool
	// Port is 0 if no plain HTTP request can reach the destination.
	Port int
	// URI is the path and the query.
	URI string

	host string
}

// Of resolves the location of a redirect against its request, as in RFC 3986, section 5.2. It returns false for any
// other response.
func Of(r *http.Response) (Location, bool) {
	u, err := r.Location()
	if err != nil || r.Request == nil || !slices.Contains(statuses, r.StatusCode) {
		return Location{}, false
	}

	l := Location{Authority: u.Host, URI: u.RequestURI(), host: u.Hostname()}
	if u.Scheme != "http" {
		l.Authority = u.Scheme + "://" + u.Host
		return l, true
	}

	l.Relative = u.Host == r.Request.URL.Host
	if port, err := strconv.ParseUint(cmp.Or(u.Port(), "80"), 10, 16); err == nil {
		l.Port = int(port)
	}
	return l, true
}

// Node returns the result of find for the host, whose case is insignificant. It returns -1 if Port is 0.
func (l Location) Node(find func(host string) int) int {
	if l.Port == 0 {
		return -1
	}
	if node := find(l.host); node >= 0 {
		return node
	}
	return find(strings.ToLower(l.host))
}
