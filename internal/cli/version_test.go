package cli

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/results"
)

func TestVersionIsThatOfAssay(t *testing.T) {
	build := results.Build{Version: "v2.0.0", Revision: "abc", Go: "go1.26"}
	require.Regexp(t, `^assay v2.0.0 abc \(go1.26, \w+/\w+\)$`, versionOf(build, &debug.BuildInfo{}))

	assay := &debug.Module{Path: sources.Module, Version: "v0.7.0"}
	info := &debug.BuildInfo{Main: debug.Module{Path: "example.org/kv"}, Deps: []*debug.Module{assay}}
	require.Regexp(t, `^assay v0.7.0 \(.*\) in example.org/kv v2.0.0$`, versionOf(build, info))

	assay.Replace = &debug.Module{Path: "../assay"}
	require.Equal(t, "(devel)", versionOf(build, info).Version)
}
