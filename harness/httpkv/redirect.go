package httpkv

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/httponce"
	"github.com/assay-chaos/assay/harness/internal/location"
	"github.com/assay-chaos/assay/harness/internal/redirect"
)

// follow sends a message, and follows the redirects to other paths of the same node that API.Screen reports. A change
// is repeated only if the redirect shows that it had no effect.
func (c *carrier) follow(ctx context.Context, m message) (*response, error) {
	a, err := c.send(ctx, m)
	for range location.MostRedirects {
		e, ok := errors.AsType[*redirect.Error](err)
		if !ok || !e.Local || (m.op.Changes() && !harness.IsDefinite(err)) {
			break
		}
		a, err = c.send(redirect.With(ctx, &e.Target), m)
	}
	return a, err
}

// send sends a message once, to the URI of the context's redirect if that belongs to this message. An operation may
// consist of several messages.
func (c *carrier) send(ctx context.Context, m message) (*response, error) {
	original := m.Method + " " + m.Path
	if target := redirect.From(ctx); target != nil && target.Request == original {
		m.Path = target.URI
	}

	r, err := c.build(ctx, &m)
	if err != nil {
		return nil, harness.Definite(err)
	}
	if m.op.Changes() {
		httponce.NoRepeat(r)
	}

	a, err := c.do(r, &m)
	if target := redirect.TargetOf(err); target != nil {
		target.Request = original
	}
	return a, err
}
