package client

import (
	"crypto/tls"
	"net"
	"time"

	"github.com/assay-chaos/assay/store/trust"
)

// NewTLS is [New] for a node that wants to see a certificate. Clients that
// [trust.Load] gives one identity can share it.
//
// That a node refuses the certificate is heard only after the request has
// begun to leave. The error of a write is not definite then, although nothing
// was done.
func NewTLS(addr string, id *trust.Identity) *Client {
	d := tls.Dialer{NetDialer: &net.Dialer{KeepAlive: keepAlive, Timeout: 5 * time.Second}, Config: id.Client()}
	return &Client{addr: addr, pool: &pool{addr: addr, dial: d.DialContext}}
}
