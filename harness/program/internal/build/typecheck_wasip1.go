package build

import "context"

// checker does nothing in a client program, which never builds. See typecheck.go.
type checker struct{}

func (*checker) check(context.Context, *port, *overlay) (changed bool) { return false }
