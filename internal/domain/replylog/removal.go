package replylog

import "context"

// A Removal is the operation of a history that deletes a key, or removes an element.
type Removal interface{ SetFoundAbsent() }

type removalKey struct{}

// WithRemoval returns the context for the requests of a removal. The interfaces between an operation and a driver's
// reply return only errors, so the context carries the operation for [NoteAbsent].
func WithRemoval(ctx context.Context, op Removal) context.Context {
	return context.WithValue(ctx, removalKey{}, op)
}

// NoteAbsent records that the store found nothing to remove, if the context has a removal.
func NoteAbsent(ctx context.Context) {
	if op, ok := ctx.Value(removalKey{}).(Removal); ok {
		op.SetFoundAbsent()
	}
}
