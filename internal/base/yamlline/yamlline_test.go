package yamlline

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDeepest(t *testing.T) {
	text := []byte("driver:\n  read: a\n  write: b\nsettings:\n  fast:\n    driver:\n      write: c\n")
	line := func(key string) int { return Deepest(text, "settings.fast."+key, key) }

	require.Equal(t, 7, line("driver.write"), "a setting overrides it")
	require.Equal(t, 2, line("driver.read"))
	require.Equal(t, 6, line("driver.delete"), "a default has the line of its parent")
	require.Zero(t, Deepest(text, "roles"))
	require.Zero(t, Deepest([]byte("["), "driver"))
}
