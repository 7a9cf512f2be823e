//go:build deps

// Package deps pins requirements in go.mod that assay does not import but that modules using assay
// need. It is never built.
package deps

// Old versions of this module contain packages that are now separate modules. A dependency's tests require such a
// version, so without this pin go mod tidy reports ambiguous imports in modules that use assay.
import _ "google.golang.org/genproto/googleapis/type/date"

// The tests of github.com/docker/docker/client import this exporter, and that module has no go.mod. Without this pin,
// go mod tidy in modules that use assay takes the latest dependencies of the exporter, and so upgrades assay's too.
import _ "go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
