//go:build deps

// Package deps pins requirements in go.mod that assay does not import but that modules using assay
// need. It is never built.
package deps

// Old versions of this module have packages that are modules of their own now. Some
// dependency's tests ask for one, and go mod tidy of whoever imports assay then finds
// them twice.
import _ "google.golang.org/genproto/googleapis/type/date"
