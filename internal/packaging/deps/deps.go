//go:build deps

// Package deps keeps requirements in go.mod that nothing here imports and that modules
// which use assay need. It is never built.
package deps

// Old versions of this module have packages that are modules of their own now. Some
// dependency's tests ask for one, and go mod tidy of whoever imports assay then finds
// them twice.
import _ "google.golang.org/genproto/googleapis/type/date"
