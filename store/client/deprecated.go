package client

// NewStream returns the same client as [New].
//
// Deprecated: Use [New].
func NewStream(addr string) *Client { return New(addr) }
