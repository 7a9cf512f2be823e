package virtual

import (
	"cmp"
	"slices"
)

// peek is a call scheduled by [Loop.Peek].
type peek struct {
	at int64
	f  func()
}

// Peek has f called after all events up to the given time, and before any later one. Unlike with
// [Loop.At], the call is no event: the loop runs exactly as without it. During the call, Now may
// be earlier than the given time. f must not change the world.
func (l *Loop) Peek(at int64, f func()) {
	l.peeks = append(l.peeks, peek{at, f})
	slices.SortStableFunc(l.peeks, func(a, b peek) int { return cmp.Compare(a.at, b.at) })
}

// FinishPeeks calls the functions of [Loop.Peek] for the present time, and drops those for later times.
func (l *Loop) FinishPeeks() {
	l.peekBefore(l.now + 1)
	l.peeks = nil
}

func (l *Loop) peekBefore(at int64) {
	for len(l.peeks) > 0 && l.peeks[0].at < at {
		f := l.peeks[0].f
		l.peeks = l.peeks[1:]
		f()
	}
}
