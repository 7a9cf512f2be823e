//go:build deps

package realworld

// This file is never built. Its import makes go mod vendor copy the agent's main package, which
// is built at run time.
import _ "github.com/assay-chaos/assay/harness/docker/agent/assay-agent"
