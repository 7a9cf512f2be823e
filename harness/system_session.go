package harness

import (
	"context"
	"sync"
)

// A Session is the state of one process of the history. It outlives the process's clients, which are replaced when the
// process moves to another node, so a client keeps the store's session token here. A process ends with an operation of
// unknown outcome, and the next one has a new Session.
//
// The methods of a nil Session do nothing. They are safe for concurrent use.
type Session struct {
	mu    sync.Mutex
	token string
}

// Token returns the text that was last passed to [Session.SetToken], or "".
func (s *Session) Token() string {
	if s == nil {
		return ""
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.token
}

// SetToken keeps a text for the later operations of the session.
func (s *Session) SetToken(token string) {
	if s == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = token
}

type sessionKey struct{}

// SessionOf returns the session of the operation that ctx belongs to. It returns nil for a call that belongs to no
// process, such as a final read or [System.Inspect].
func SessionOf(ctx context.Context) *Session {
	s, _ := ctx.Value(sessionKey{}).(*Session)
	return s
}

// WithSession returns the context for an operation of a session.
func WithSession(ctx context.Context, s *Session) context.Context {
	return withValue(ctx, sessionKey{}, s)
}

// A SessionSystem is a [System] whose clients may send a session token with each request. If they do, the promises
// about sessions also cover a process that moves between nodes, and some runs move them.
type SessionSystem interface {
	SessionTokens() bool
}

// HasSessionTokens reports whether a system is a [SessionSystem] whose clients send tokens.
func HasSessionTokens(system System) bool {
	s, ok := system.(SessionSystem)
	return ok && s.SessionTokens()
}
