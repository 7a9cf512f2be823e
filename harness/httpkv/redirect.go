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
func (c *client) follow(ctx context.Context, m message) (*answer, error) {
	a, err := c.send(ctx, m)
	for range location.MostRedirects {
		e, ok := errors.AsType[*redirect.Error](err)
		if !ok || !e.Local || (m.changes && !harness.IsDefinite(err)) {
			break
		}
		a, err = c.send(redirect.With(ctx, &e.Target), m)
	}
	return a, err
}

// send sends a message once, to the URI of the context's redirect if that belongs to this message. An operation may
// consist of several messages.
func (c *client) send(ctx context.Context, m message) (*answer, error) {
	original := m.Method + " " + m.Path
	if target := redirect.From(ctx); target != nil && target.Request == original {
		m.Path = target.URI
	}

	r, err := m.build(ctx, c, m.header)
	if err != nil {
		return nil, harness.Definite(err)
	}
	if m.changes {
		httponce.NoRepeat(r)
	}

	a, err := c.do(r, m.key)
	if target := redirect.TargetOf(err); target != nil {
		target.Request = original
	}
	return a, err
}
