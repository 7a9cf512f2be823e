package build

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

func TestOnlySDKsThatNeedCgoAreFixed(t *testing.T) {
	for version, want := range map[string]bool{
		"v0.3.8": true, "v0.4.3-default-no-op": true, "v0.4.4": false, "v0.4.4-default-no-op": false, "v0.9.0": false,
	} {
		fix, err := fixOf(module{Path: antithesis.GoModule, Version: version}, nil)
		require.NoError(t, err)
		require.Equal(t, want, fix != nil, version)
	}
}
