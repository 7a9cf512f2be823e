// Package httponce sends HTTP requests at most once, and reports whether one may have been sent. Test clients need
// both: a retried write can take effect twice, around another client's write, and only a write that was never sent has
// definitely failed.
package httponce

import (
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"
)

// NewTransport returns a transport that keeps its connections and uses no proxy,
// since a proxy could answer for the node.
func NewTransport() *http.Transport {
	return &http.Transport{
		DialContext:         (&net.Dialer{KeepAlive: 10 * time.Second}).DialContext,
		DisableCompression:  true,
		MaxIdleConnsPerHost: 256,
		IdleConnTimeout:     time.Minute,
	}
}

// Do sends one request without following redirects. If it returns an error, sent reports whether any part of the
// request may have been sent, which is assumed once there is a connection. The transport has to call the GotConn hook
// of net/http/httptrace.
//
// An [http.Transport] may send a read again, see [NoRepeat] for the rest.
func Do(t http.RoundTripper, r *http.Request) (resp *http.Response, sent bool, err error) {
	var connected atomic.Bool
	ctx := httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	resp, err = t.RoundTrip(r.WithContext(ctx))
	return resp, connected.Load(), err
}

// NoRepeat keeps an [http.Transport] from sending a request twice. By itself the transport repeats a request whose
// reused connection broke, if nothing of it was written, which is harmless, or if it counts as idempotent: by its
// method (GET, HEAD, OPTIONS, TRACE) or an Idempotency-Key header. Stores have writes of that kind too. A request with
// a body that cannot be rewound is never repeated.
func NoRepeat(r *http.Request) {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
	default:
		_, key := r.Header["Idempotency-Key"] // the transport ignores the value
		_, xKey := r.Header["X-Idempotency-Key"]
		if !key && !xKey {
			return
		}
	}
	r.GetBody = nil
	if r.Body == nil || r.Body == http.NoBody {
		r.Body = io.NopCloser(strings.NewReader(""))
	}
}
