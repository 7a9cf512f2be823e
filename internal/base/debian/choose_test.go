package debian

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChoose(t *testing.T) {
	known := []pkg{
		{"kv", "5:7.0.15-1~deb12u7", remote}, {"kv", "5:7.0.15-1~deb12u10", remote}, {"kv", "5:7.0.2-1", installed}, {"kv", "5:7.0.2-1", remote},
		{"kv", "5:7.0.15-1~deb12u7", unpacked}, {"kv", "5:8.0~rc1-1", remote}, {"kv", "5:8.0-1", remote},
		{"kv-tools", "5:7.0.2-1", installed}, {"kv-tools", "5:7.0.15-1~deb12u10", remote},
		{"sql-15", "15.18-1", installed}, {"sql-15", "15.20-1", remote}, {"sql-9.6", "9.6.24-1", installed}, {"sql-common", "15.99-1", installed},
	}
	for _, c := range []struct {
		names        []string
		wanted, want string
		state        state
	}{
		{[]string{"kv", "kv-tools"}, "7.0", "[kv=5:7.0.2-1 kv-tools=5:7.0.2-1]", installed},
		{[]string{"kv", "kv-tools"}, "7.0.15", "[kv=5:7.0.15-1~deb12u10 kv-tools=5:7.0.15-1~deb12u10]", remote},
		{[]string{"kv"}, "5:7.0.15-1~deb12u7", "[kv=5:7.0.15-1~deb12u7]", unpacked},
		{[]string{"kv"}, "8", "[kv=5:8.0-1]", remote},
		{[]string{"sql-*"}, "9", "[sql-9.6=9.6.24-1]", installed},
		{[]string{"sql-*"}, "15.20", "[sql-15=15.20-1]", remote},
	} {
		chosen, err := choose(known, c.names, c.wanted)
		require.NoError(t, err)
		require.Equal(t, c.want, fmt.Sprint(chosen))
		require.Equal(t, c.state, chosen[0].state, c.want)
	}
	for _, c := range []struct {
		names        []string
		wanted, want string
	}{
		{[]string{"kv"}, "7.0.1", "no version 7.0.1 here, only 5:7.0.2-1 (installed), 5:8.0-1, 5:8.0~rc1-1, 5:7.0.15-1~deb12u10 and 5:7.0.15-1~deb12u7;"},
		{[]string{"kv"}, "5", "no version 5 "},
		{[]string{"kv", "kv-tools"}, "8", "kv-tools has no version 5:8.0-1"},
		{[]string{"sql-*"}, "15.99", "no version 15.99"},
		{[]string{"other"}, "1", "apt does not know it"},
	} {
		_, err := choose(known, c.names, c.wanted)
		require.ErrorContains(t, err, c.want)
	}
}

func TestCheckNames(t *testing.T) {
	require.NoError(t, CheckNames([]string{"redis-server", "postgresql-*", "libstdc++6"}))
	for _, name := range []string{"", "*", "-oDebug", "kv=1", "../kv", "kv-*-*"} {
		require.Error(t, CheckNames([]string{name}), name)
	}
}

// What the table names becomes an argument of apt-get and a directory of the cache.
func FuzzTable(f *testing.F) {
	f.Add("kv | 5:7.0.15-1 | http://example.com main amd64 Packages\n -o | ../1 | x\n")
	f.Fuzz(func(t *testing.T, text string) {
		for _, p := range parseTable(text, remote, func(string) bool { return true }) {
			require.Equal(t, "cache", filepath.Dir(store{"cache"}.root(p)))
			chosen, err := choose([]pkg{p}, []string{p.name}, p.version)
			require.NoError(t, err)
			require.Equal(t, []pkg{p}, chosen)
		}
	})
}
