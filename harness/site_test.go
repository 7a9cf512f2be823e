package harness

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSitePattern(t *testing.T) {
	const name = "after-rename/data/snap/N.db"
	for pattern, matches := range map[SitePattern]bool{
		"": true, name: true, "after-rename/*": true, "*.db": true, "*-rename/*/snap/*": true, "aft*": true,
		"before-rename/*": false, "after-rename/data": false, "*/wal/*": false,
	} {
		require.NoError(t, pattern.Validate())
		require.Equal(t, matches, pattern.Match(name), pattern)
	}
	for _, pattern := range []SitePattern{"rename/*", "N.db", "failpoint", "after-write/["} {
		require.Error(t, pattern.Validate(), pattern)
	}
}
