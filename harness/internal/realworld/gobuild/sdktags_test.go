package gobuild

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

func TestSDKFlagsKeepOtherTags(t *testing.T) {
	for _, c := range []struct {
		required    string
		flags, want []string
	}{
		{"example.org/other v0.9.0", nil, nil},
		{antithesis.GoModule + " v0.4.3-default-no-op", nil, nil},
		{antithesis.GoModule + " v0.9.0-default-no-op", nil, []string{"-tags=env,enable_antithesis_sdk"}},
		{antithesis.GoModule + " v0.9.0-default-no-op", []string{"-tags=a", "--tags", "b c"}, []string{"-tags=b,c,enable_antithesis_sdk"}},
		{antithesis.GoModule + " v0.9.0", []string{"-tags=no_antithesis_sdk"}, []string{"-tags=no_antithesis_sdk"}},
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module m\nrequire "+c.required+"\n"), 0o644))
		require.Equal(t, c.want, sdkFlags(t.Context(), "go", dir, []string{"GOFLAGS=-tags=env", "GOWORK=off"}, c.flags), c.required)
	}
}
