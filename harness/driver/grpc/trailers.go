package grpc

import (
	"context"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
)

// trailers records whether the server has ended a call. The client library uses the same codes for its own errors,
// such as UNAVAILABLE for a broken connection, and the server's guarantees do not apply to those.
type trailers struct{ arrived atomic.Bool }

// carried reports whether a status is the server's. The library can also reject a response whose trailers say OK,
// for example for its size, and only the message distinguishes that error.
func (t *trailers) carried(s *status.Status) bool {
	rejected := strings.HasPrefix(s.Message(), "grpc: ") || strings.HasPrefix(s.Message(), "cardinality violation")
	return t.arrived.Load() && !rejected
}

// trailerWatch is a [stats.Handler], and the context key of the [trailers] that it updates.
type trailerWatch struct{}

func (w trailerWatch) HandleRPC(ctx context.Context, event stats.RPCStats) {
	t, watched := ctx.Value(w).(*trailers)
	if _, isTrailer := event.(*stats.InTrailer); isTrailer && watched {
		t.arrived.Store(true)
	}
}

func (trailerWatch) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (trailerWatch) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (trailerWatch) HandleConn(context.Context, stats.ConnStats)                       {}
